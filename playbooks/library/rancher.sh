# shellcheck shell=sh disable=SC2153,SC2154  # SUMS is an input, and files.sh sets $packages and $work.
# What the upgrades of k3s and RKE2 have in common. It needs files.sh, services.sh and etcd.sh.
#
# Each script begins with `find_installation k3s` or `find_installation rke2`.

# Prints the unit that runs this node. Installers can give it another name than the usual one.
rancher_unit() (
  case $product:$ROLE in
  *:worker) usual=$product-agent ;;
  k3s:*) usual=k3s ;;
  *) usual=rke2-server ;;
  esac
  if [ "$(unit_property "$usual" ActiveState)" != active ]; then
    for other in $(systemctl list-units --plain --no-legend --state active "$product*.service" | cut -d ' ' -f 1); do
      case $(unit_program "$other" || :) in */"$product") echo "${other%.service}"; return ;; esac
    done
  fi
  echo "$usual"
)

# rancher_setting NAME: an option of the unit wins over the configuration files, and these win over the environment.
rancher_setting() (
  variable=$(echo "${product}_$1" | tr a-z- A-Z_)
  config=$(unit_option "$unit" --config)
  : "${config:=/etc/rancher/$product/config.yaml}"
  {
    unit_property "$unit" Environment | tr ' ' '\n'
    unit_property "$unit" EnvironmentFiles | while read -r file _; do awk 1 "$file" 2>/dev/null || :; done
    for file in "$config" "$config".d/*.y*ml; do awk 1 "$file" 2>/dev/null || :; done
    unit_option "$unit" "--$1" | sed "s/^/$1: /"
  } | tr -d "\"'\r" | sed -n -e 's/  *#.*//' -e "s/^$variable=//p" -e "s/^$1: *//p" | tail -n 1
)

# find_installation PRODUCT: sets $product, $unit, $program, $data and $architecture. $program is empty without a unit.
find_installation() {
  product=$1
  unit=$(rancher_unit)
  program=$(unit_program "$unit") || program=
  case $product:$program in
  *: | rke2:*/bin/rke2) ;;
  rke2:*) program=$PREFIX/bin/rke2 ;;
  # A wrapper script has started k3s. The running process is only a copy that k3s has unpacked, so use the PATH.
  k3s:*/data/*/bin/k3s*) program=$(command -v k3s) || program= ;;
  esac
  data=$(rancher_setting data-dir)
  : "${data:=/var/lib/rancher/$product}"
  case $(uname -m) in
  x86_64) architecture=amd64 ;;
  aarch64) architecture=arm64 ;;
  arm*) architecture=arm ;;
  *) architecture=$(uname -m) ;;
  esac
}

# program_version PROGRAM: prints the version from output such as "NAME version v1.36.2+k3s1 (1a2b3c4d)".
program_version() { "$1" --version 2>/dev/null | sed -n '1s/^[^ ]* version \(v[^ ]*\).*/\1/p'; }

# is_target VERSION: the target may lack the part after the +.
is_target() { case $1 in "v${TARGET_VERSION#v}" | "v${TARGET_VERSION#v}+"*) ;; *) return 1 ;; esac; }

has_new_program() { is_target "$(program_version "$program")"; }

# Sets $release to the folder of the target version, $main to the name of its binary or archive, and $sums to the name
# of its checksum file. File names are equal in all releases, so each version has a subfolder. A single version may also
# be directly in $packages.
find_release() {
  release=$packages
  for folder in "$packages"/*/; do
    name=$(basename "$folder")
    if is_target "v${name#v}"; then release=${folder%/}; fi
  done
  if [ "$release" = "$packages" ] && [ -d "$packages/v$(echo "${TARGET_VERSION#v}" | cut -d + -f 1)" ]; then
    release=$packages/v$(echo "${TARGET_VERSION#v}" | cut -d + -f 1)
  fi
  if [ "$product" = k3s ]; then main=$BINARY; else main=$ARCHIVE; fi
  case $main:$architecture in
  k3s:arm) main=k3s-armhf ;;
  k3s:amd64) ;;
  k3s:*) main=k3s-$architecture ;;
  rke2.linux-amd64.tar.gz:*) main=rke2.linux-$architecture.tar.gz ;;
  esac
  sums=$SUMS
  if [ "$sums" = sha256sum-amd64.txt ]; then sums=sha256sum-$architecture.txt; fi
}

# shown FILE: prints the path of a release file below PACKAGE_DIR, for messages.
shown() { echo "$PACKAGE_DIR${release#"$packages"}/$1"; }

# Prints the names of the release's image archives for this machine. The files that end with .txt only list images.
image_archives() (
  for file in "$release"/k3s-airgap-images-* "$release"/rke2-images*; do
    case ${file##*/} in
    *.txt | *.sha256sum | *'*') ;;
    "$product"*-"$architecture".*) echo "${file##*/}" ;;
    *-amd64.* | *-arm64.* | *-arm.* | *-s390x.*) ;;
    "$product"*) echo "${file##*/}" ;;
    esac
  done
)

# listed_sum FILE: prints the sum that the release gives for it.
listed_sum() { tr -d '\r*' <"$release/$sums" | awk -v name="$1" '$2 == name { print $1; exit }'; }

has_listed_sum() { [ "$(sha256sum <"$release/$1" | cut -d ' ' -f 1)" = "$(listed_sum "$1")" ]; }

# unpacker ARCHIVE: prints the decompressor. ctr cannot read compressed archives
# (github.com/containerd/containerd/issues/9981).
unpacker() { case $1 in *.zst) echo zstd ;; *.gz) echo gzip ;; *) echo cat ;; esac; }

# unpack_release FOLDER: verifies and unpacks the release, so that the program is FOLDER/bin/PRODUCT. On failure, prints
# the reason and returns 3 for a wrong version, or else 1.
unpack_release() (
  for file in "$main" "$sums"; do
    if [ ! -f "$release/$file" ]; then echo "$(shown "$file") is missing"; return 1; fi
  done
  if [ -z "$(listed_sum "$main")" ]; then echo "$(shown "$sums") has no sum for $main"; return 1; fi
  if ! has_listed_sum "$main"; then echo "$(shown "$main") does not have the sum that $sums gives"; return 1; fi
  umask 022
  rm -rf "$1" && mkdir -p "$1/bin" || return 1
  case $product in
  k3s) install -m 755 "$release/$main" "$1/bin/k3s" ;;
  rke2) tar --extract --gzip --no-same-owner --file "$release/$main" --directory "$1" ;;
  esac || { echo "$(shown "$main") cannot be unpacked"; return 1; }
  version=$(program_version "$1/bin/$product")
  if [ -z "$version" ]; then echo "the program in $(shown "$main") does not run on $architecture"; return 1; fi
  if ! is_target "$version"; then echo "$(shown "$main") has the version $version, not $TARGET_VERSION"; return 3; fi
)

check_installation() {
  if [ -z "$program" ]; then
    report_problem unit-missing "systemd has no unit $unit that starts $product" \
      "use the playbook for what runs on this node, or install $product with its install script"
  elif owner=$(rpm --query --file --queryformat '%{NAME}' "$program" 2>/dev/null); then
    report_problem installed-from-rpm "$program belongs to the RPM package $owner, and this playbook installs no RPM" \
      "upgrade with a playbook of your own that installs the RPM packages of $product"
  elif [ -z "$(program_version "$program")" ]; then
    report_problem program-broken "$program does not print the version of $product" \
      "check that the unit $unit starts $product itself"
  else
    check_free_space "${program%/*}" 300
    echo "$program" | check_not_immutable
  fi
}

check_release() {
  check_package_folder
  # Stop if other users can change the folder, because the check runs a program from it as root.
  [ -z "$(unsafe_path "$(package_folder)")" ] || return 0
  find_release
  make_work_folder
  wanted=v${TARGET_VERSION#v} code=0
  reason=$(unpack_release "$work/new" 2>/dev/null) || code=$?
  for file in "$main" "$sums"; do
    state=missing
    if [ -f "$release/$file" ] && [ "$code" != 3 ]; then state=present; fi
    report_file "$wanted/$file" "$state"
  done
  if [ "$code" = 3 ]; then
    report_problem release-version "$reason" "put the files of $wanted into the folder $PACKAGE_DIR/$wanted"
  elif [ -f "$release/$main" ] && [ -f "$release/$sums" ]; then
    [ "$code" = 0 ] || report_problem release-damaged "$reason" "copy $main and $sums of $wanted again"
    check_image_archives
  fi
}

check_image_archives() {
  # Allow 500 MiB for the tools that the program unpacks. Each archive is copied, and unpacks to about three times its
  # size.
  mib=500
  for file in $(image_archives); do
    report_file "$wanted/$file" present
    mib=$((mib + 4 * $(wc -c <"$release/$file") / 1048576))
    tool=$(unpacker "$file")
    if ! command -v "$tool" >/dev/null; then
      report_problem images-unpacker "$file needs $tool, which is not installed" \
        "install $tool, or copy the images as .tar.gz in place of .tar.zst"
    elif [ -n "$(listed_sum "$file")" ] && ! has_listed_sum "$file"; then
      report_problem images-damaged "$(shown "$file") does not have the sum that $sums gives" "copy it again"
    fi
  done
  check_free_space "$data" "$mib"
  if [ -z "$(image_archives)$(rancher_setting system-default-registry)" ] &&
    [ ! -e "/etc/rancher/$product/registries.yaml" ] && ls "$data/agent/images/$product"-* >/dev/null 2>&1; then
    report_warning images-missing "this node got its images from archives, and $wanted has no image archive" \
      "if the node cannot reach a registry, put the image archives of that release into $PACKAGE_DIR/$wanted"
  fi
}

# Ends the script unless the unit and a safe folder are there.
require_release() {
  if [ -z "$program" ]; then echo "systemd has no unit $unit that starts $product" >&2; exit 1; fi
  find_package_folder
  find_release
}

verify_release() {
  require_release
  make_work_folder
  unpack_release "$work/new" >&2
}

# The copy lets the node import the images again after the kubelet has removed them.
bring_image_archives() {
  require_release
  if [ "$product" = k3s ]; then
    set -- "$program" ctr
  else
    set -- "$data/bin/ctr" --address /run/k3s/containerd/containerd.sock --namespace k8s.io
  fi
  for file in $(image_archives); do
    mkdir -p "$data/agent/images"
    cp "$release/$file" "$data/agent/images/$file.part"
    mv "$data/agent/images/$file.part" "$data/agent/images/$file"
    tool=$(unpacker "$file")
    if [ "$tool" = cat ]; then cat; else "$tool" -d -c; fi <"$release/$file" | "$@" images import -
  done
}

# Replaces the program last, with an atomic rename, so that an interrupted step is repeated. With SELinux, pods fail if
# the program lacks the container runtime label. So it gets the label of the old program, or that of the policy.
replace_program() {
  require_release
  new=${program%/*}/.$product-new
  at_exit "rm -rf '$new'"
  unpack_release "$new" >&2
  if [ "$product" = rke2 ]; then replace_rke2_files "$new" "${program%/bin/rke2}"; fi
  chcon --reference "$program" "$new/bin/$product" 2>/dev/null || :
  mv -f "$new/bin/$product" "$program"
  case $(matchpathcon -n "$program" 2>/dev/null || :) in
  *:container_runtime_exec_t:*) restorecon "$program" ;;
  esac
}

# replace_rke2_files FROM PREFIX: installs all files except the program, and replaces /usr/local in them with PREFIX.
replace_rke2_files() (
  umask 022
  cd "$1" || return
  if [ "$2" != /usr/local ]; then
    find . \( -name 'rke2-*.service' -o -name rke2-uninstall.sh \) -exec sed -i "s|/usr/local|$2|" {} +
  fi
  find . -type d | while read -r folder; do mkdir -p "$2/$folder"; done
  find . -type f ! -path ./bin/rke2 | while read -r file; do mv -f "$file" "$2/$file"; done
  command -v restorecon >/dev/null || return 0
  for folder in "$2/lib/systemd/system" "$data/agent/images"; do
    if [ -e "$folder" ]; then restorecon -R "$folder"; fi
  done
)
