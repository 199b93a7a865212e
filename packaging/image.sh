#!/usr/bin/env bash
# Builds a container image from dist/evenkeel as an OCI archive. No container engine is needed. To use the image:
#
#    ctr --namespace k8s.io images import dist/evenkeel-*.oci.tar
#    skopeo copy oci-archive:dist/evenkeel-2.0.0.oci.tar docker://registry.example/evenkeel:2.0.0
#
# The image has Evenkeel, ssh, a shell with a few tools for hooks and checks, time zones and CA certificates.
# IMAGE_PROGRAMS='ipmitool curl' adds programs of this machine. The build is reproducible on the same system.
. "$(dirname "$0")/release.sh"

root=$work/root
layout=$work/layout

# add_notice FILE: copies the copyright file and the status of the Debian package that FILE is from, if there is one.
# Scanners of images read status.d, as in the distroless images.
add_notice() {
    local real package
    real=$(realpath "$1")
    # dpkg knows some files only by their old path, without /usr.
    package=$({ dpkg-query --search "$real" "${real#/usr}" 2>/dev/null || true; } | sed -n '/diversion/!{s/: .*//p;q}')
    [ -n "$package" ] || return 0
    install -D -m 0644 "/usr/share/doc/${package%:*}/copyright" "$root/usr/share/doc/${package%:*}/copyright"
    install -d "$root/var/lib/dpkg/status.d"
    dpkg-query --status "$package" >"$root/var/lib/dpkg/status.d/${package%:*}"
}

# add_program SOURCE TARGET: copies a program and its shared libraries into the image.
add_program() {
    local program=$1 library
    install -D -m 0755 "$program" "$root$2"
    add_notice "$program"
    for library in $(ldd "$program" | grep -o '/[^ ]*'); do
        [ ! -e "$root$library" ] || continue
        install -D -m 0755 "$library" "$root$library"
        add_notice "$library"
    done
}

add_program "$dist/evenkeel" /usr/bin/evenkeel
add_program /bin/dash /bin/sh
for name in ssh cat cut date env grep head ls mkdir rm sed sleep tail timeout touch tr wc ${IMAGE_PROGRAMS:-}; do
    program=$(type -P "$name") || fail "this machine has no program $name for the image"
    add_program "$program" "/usr/bin/${name##*/}"
done
install_playbooks "$root/usr"
install_notices "$root/usr"
install -D -m 0644 -t "$root/etc/ssl/certs" /etc/ssl/certs/ca-certificates.crt
install -d "$root/usr/share" "$root/etc/evenkeel" "$root/var/lib/evenkeel" "$root/tmp"
cp -r /usr/share/zoneinfo /usr/share/common-licenses "$root/usr/share/"
add_notice /usr/share/zoneinfo/tzdata.zi
add_notice /usr/sbin/update-ca-certificates
chmod 1777 "$root/tmp"
echo 'evenkeel:x:10001:10001::/var/lib/evenkeel:/bin/sh' >"$root/etc/passwd"
echo 'evenkeel:x:10001:' >"$root/etc/group"

install -d "$layout/blobs/sha256"
# add_blob FILE MEDIA-TYPE: moves the file into the blob store, and prints its OCI descriptor.
add_blob() {
    local sum
    sum=$(sha256sum "$1" | cut -d' ' -f1)
    mv "$1" "$layout/blobs/sha256/$sum"
    jq --null-input --compact-output --arg type "$2" --arg digest "sha256:$sum" \
        --argjson size "$(stat -c %s "$layout/blobs/sha256/$sum")" '{mediaType: $type, digest: $digest, size: $size}'
}

tar --create --file "$work/layer.tar" --directory "$root" --sort=name --mtime="@$SOURCE_DATE_EPOCH" --numeric-owner --owner=0 --group=0 \
    --exclude=./var/lib/evenkeel .
tar --append --file "$work/layer.tar" --directory "$root" --mtime="@$SOURCE_DATE_EPOCH" --numeric-owner --owner=10001 --group=10001 \
    ./var/lib/evenkeel
sum=$(sha256sum "$work/layer.tar" | cut -d' ' -f1)
gzip -9n "$work/layer.tar"
layer=$(add_blob "$work/layer.tar.gz" application/vnd.oci.image.layer.v1.tar+gzip)

jq --null-input --arg architecture "$architecture" --arg sum "sha256:$sum" --arg created "$(date -u -d "@$SOURCE_DATE_EPOCH" +%FT%TZ)" '{
    created: $created, architecture: $architecture, os: "linux", rootfs: {type: "layers", diff_ids: [$sum]},
    config: {User: "10001:10001", WorkingDir: "/var/lib/evenkeel", Entrypoint: ["/usr/bin/evenkeel"],
        Env: ["PATH=/usr/bin:/bin", "HOME=/var/lib/evenkeel", "XDG_STATE_HOME=/var/lib/evenkeel"]}}' >"$work/config.json"
config=$(add_blob "$work/config.json" application/vnd.oci.image.config.v1+json)

jq --null-input --argjson config "$config" --argjson layer "$layer" '{
    schemaVersion: 2, mediaType: "application/vnd.oci.image.manifest.v1+json", config: $config, layers: [$layer]}' \
    >"$work/manifest.json"
manifest=$(add_blob "$work/manifest.json" application/vnd.oci.image.manifest.v1+json)

jq --null-input --argjson manifest "$manifest" --arg name "localhost/evenkeel:$version" '{schemaVersion: 2, manifests: [
    $manifest + {annotations: {"org.opencontainers.image.ref.name": $name, "io.containerd.image.name": $name}}]}' \
    >"$layout/index.json"
echo '{"imageLayoutVersion":"1.0.0"}' >"$layout/oci-layout"
tar --create --file "$dist/evenkeel-$version.oci.tar" --directory "$layout" --sort=name --mtime="@$SOURCE_DATE_EPOCH" --numeric-owner \
    --owner=0 --group=0 .
ls -l "$dist/evenkeel-$version.oci.tar"
