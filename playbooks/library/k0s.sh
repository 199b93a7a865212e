# shellcheck shell=sh disable=SC2154  # files.sh sets $packages and $work.
# evenkeel include=files.sh,services.sh
# The upgrade of k0s. Each script begins with `find_k0s`.
#
# The comments name the files of k0sproject/k0s from which commands, output and paths are taken.

# Sets $unit, $program, $data and $architecture. $program is empty without a unit. The usual names of the services are
# from pkg/install/service.go, and the folders from pkg/config/cfgvars.go.
find_k0s() {
  if [ "$ROLE" = worker ]; then unit=k0sworker; else unit=k0scontroller; fi
  unit=$(unit_of_program k0s $unit)
  program=$(unit_program "$unit") || program=
  data=$(unit_option "$unit" --data-dir)
  : "${data:=/var/lib/k0s}"
  architecture=$(download_architecture)
}

# k0s_status NAME: prints a value of the running k0s, such as its Version (cmd/status/status.go).
k0s_status() { "$program" status 2>/dev/null | sed -n "s/^$1: *//p"; }

k0s_minor() { echo "$1" | cut -d . -f 2; }

# is_k0s_target VERSION: the target may lack the part after the +, or only its last number.
is_k0s_target() { case $1 in "v${TARGET_VERSION#v}" | "v${TARGET_VERSION#v}"[+.]*) ;; *) return 1 ;; esac; }

# reaches_k0s_target VERSION: true for the target, and for later versions. The Kubernetes API does not show the version
# of an external controller, so the plan may send it to a version that it has passed.
reaches_k0s_target() {
  is_k0s_target "$1" || [ "$(printf '%s\n' "v${TARGET_VERSION#v}" "$1" | sort -V | tail -n 1)" = "$1" ]
}

# `k0s version` prints only the version (cmd/version/version.go).
has_new_k0s() { reaches_k0s_target "$("$program" version)"; }

# Sets $binary to the file of the target version, $release to its folder, and $version to its full version. The file
# names are from .github/workflows/release.yml. Without a file, $binary is empty.
find_k0s_release() {
  binary=$(for file in "$packages"/k0s-v*-"$architecture" "$packages"/*/k0s-v*-"$architecture"; do
    name=${file##*/k0s-}
    if [ -f "$file" ] && is_k0s_target "${name%-*}"; then echo "$name $file"; fi
  done | sort -V | tail -n 1 | cut -d ' ' -f 2-)
  release=${binary%/*} version=${binary##*/k0s-}
  version=${version%-*}
}

# Prints the path of the release's image bundle, if there is one and this machine runs pods. Its name has two forms.
k0s_bundle() (
  [ "$ROLE" != controller ] || exit 0
  for file in "$release/k0s-airgap-bundle-$version-linux-$architecture.tar" \
    "$release/k0s-airgap-bundle-$version-$architecture"; do
    if [ -f "$file" ]; then echo "$file"; exit 0; fi
  done
)

# k0s_sum_problem FILE: prints why the file does not have the sum that the release gives for it, or nothing.
k0s_sum_problem() (
  name=${1##*/}
  sum=$(tr -d '\r*' 2>/dev/null <"$release/sha256sums.txt" | awk -v name="$name" '$2 == name { print $1; exit }')
  if [ -z "$sum" ]; then
    echo "no sha256sums.txt next to $name lists its checksum"
  elif [ "$(sha256sum <"$1" | cut -d ' ' -f 1)" != "$sum" ]; then
    echo "$name does not match its checksum in sha256sums.txt"
  fi
)

# copy_k0s FILE: verifies the release's binary, and copies it to FILE. On failure, prints the reason.
copy_k0s() (
  if k0s_sum_problem "$binary" | grep .; then exit 1; fi
  install -m 755 "$binary" "$1" || exit 1
  if [ "$("$1" version 2>/dev/null)" != "$version" ]; then
    echo "${binary##*/} does not run on this machine, or is not version $version"
    exit 1
  fi
)

check_k0s_installation() {
  if [ -z "$program" ]; then
    report_problem unit-missing "systemd has no unit $unit that starts k0s" \
      "use the playbook for this machine's Kubernetes distribution, or install the service with \`k0s install\`"
    return
  fi
  case $ROLE:$(k0s_status Role):$(k0s_status Workloads) in
  *::)
    report_problem k0s-not-running "\`$program status\` gets no response from k0s" "see journalctl --unit $unit"
    ;;
  controller:*:true)
    report_problem k0s-runs-pods "this machine is listed under \`machines\`, so its pods would not be drained" \
      "remove this Node from \`machines\` in the config file"
    ;;
  esac
  check_free_space "${program%/*}" 300
  echo "$program" | check_not_immutable
}

check_k0s_release() {
  if [ -z "$program" ] || has_new_k0s; then return; fi
  check_package_folder
  # Stop if other users can change the folder, because the check runs a program from it as root.
  [ -z "$(unsafe_path "$(package_folder)")" ] || return 0
  find_k0s_release
  if [ -z "$binary" ]; then
    version=v${TARGET_VERSION#v}
    case $version in *+k0s.*) ;; *) version="${version%+*}+k0s.*" ;; esac
    report_file "k0s-$version-$architecture" missing
    return
  fi
  report_file "${binary##*/}" present
  if [ ! -f "$release/sha256sums.txt" ]; then report_file "$version/sha256sums.txt" missing && return; fi
  report_file "$version/sha256sums.txt" present
  make_work_folder
  if reason=$(copy_k0s "$work/k0s" 2>&1); then
    check_k0s_settings "$work/k0s"
    if has_k0s_containerd && [ -z "$(k0s_bundle)" ]; then check_k0s_images "$work/k0s"; fi
  else
    report_problem release-damaged "$reason" "copy ${binary##*/} and sha256sums.txt again"
  fi
  check_k0s_bundle
  check_k0s_containerd_settings
}

# check_k0s_settings PROGRAM: asks the new k0s whether it accepts the options and the configuration of the running one.
check_k0s_settings() {
  # With --help, k0s parses its options and starts nothing.
  tr '\0' '\n' 2>/dev/null <"/proc/$(k0s_status 'Process ID')/cmdline" |
    awk 'NR > 1; !found && /^(controller|server|worker)$/ { print "--help"; found = 1 }' >"$work/options"
  if grep -qx -e --help "$work/options" &&
    ! tr '\n' '\0' <"$work/options" | xargs -0 "$1" >/dev/null 2>"$work/reason"; then
    reason=$(grep -m 1 -i error "$work/reason" | as_one_line)
    report_problem k0s-options "k0s $version rejects the options of $unit: $reason" \
      "fix the unit so that both versions accept it"
  fi
  config=$(unit_option "$unit" --config)$(unit_option "$unit" -c)
  : "${config:=/etc/k0s/k0s.yaml}"
  # The command is from cmd/config/validate.go. Workers have no configuration file.
  if [ "$ROLE" != worker ] && [ -f "$config" ] && ! "$1" config validate --config "$config" >"$work/reason" 2>&1; then
    report_problem k0s-config "k0s $version rejects $config: $(as_one_line <"$work/reason")" \
      "fix the file so that both versions accept it"
  fi
}

# With --cri-socket, k0s starts no containerd and imports no bundle (cmd/worker/worker.go).
has_k0s_containerd() { [ "$ROLE" != controller ] && [ -z "$(unit_option "$unit" --cri-socket)" ]; }

# check_k0s_images PROGRAM: a worker lacks the cluster's configuration, so the list has the default registries
# (cmd/airgap/listimages.go). Each name gets the registry of the node's present image with the same path.
check_k0s_images() (
  listed=$("$1" airgap list-images --all 2>/dev/null | grep '^[^ ]*/[^ ]*:[^ ]*$') || {
    report_warning image-not-checked "k0s $version does not list its images" "put the airgap bundle next to the binary"
    exit 0
  }
  present=$("$program" ctr images list --quiet 2>/dev/null) || present=
  images=$(for image in $listed; do
    path=${image#*/}
    echo "$present" | grep -F "/${path%:*}:" | sed "s/[^:]*\$/${image##*:}/"
  done | sort -u)
  hosts=$(sed -n 's/^ *config_path *= *.\([^:]*\).*.$/\1/p' /etc/k0s/containerd.d/*.toml 2>/dev/null | head -n 1)
  compare_registry_images "${images:-$listed}" "${hosts:-/etc/containerd/certs.d}" "$program" ctr
)

check_k0s_bundle() {
  # Allow 500 MiB for the programs that k0s unpacks. A bundle is copied, and unpacks to about three times its size.
  mib=500
  bundle=$(k0s_bundle)
  if [ -n "$bundle" ]; then
    report_file "${bundle##*/}" present
    # The bundles of all minors of the plan are imported before the first drain.
    minors=$(($(k0s_minor "$version") - $(k0s_minor "$("$program" version)")))
    mib=$((mib + (minors > 1 ? minors : 1) * 4 * $(wc -c <"$bundle") / 1048576))
    reason=$(k0s_sum_problem "$bundle")
    [ -z "$reason" ] || report_problem images-damaged "$reason" "copy the bundle again"
    has_k0s_containerd || report_problem images-runtime "k0s does not import bundles into a --cri-socket runtime" \
      "import the images yourself, and remove ${bundle##*/} from the directory"
  elif has_k0s_containerd && [ -n "$(ls "$data/images" 2>/dev/null || :)" ]; then
    report_warning images-missing "this node's images came from a bundle, but no bundle was provided for $version" \
      "if the node cannot reach a registry, put the file k0s-airgap-bundle-$version-* next to the binary"
  fi
  check_free_space "$data" "$mib"
}

# From 1.36 on, k0s does not start with a drop-in file for containerd 1 (pkg/component/worker/containerd/configurer.go).
check_k0s_containerd_settings() {
  if ! has_k0s_containerd || [ "$(k0s_minor "$version")" -lt 36 ]; then return; fi
  grep -slE '^[[:space:]]*(version *= *[12]|[^#]*io\.containerd\.grpc\.v1\.cri)' /etc/k0s/containerd.d/*.toml |
    while IFS= read -r file; do
      report_problem k0s-containerd-settings "$file is for containerd 1, so k0s $version would not start" \
        "remove the file, or replace it with a version 3 config in a custom step and waive this check"
    done
}

# Ends the script unless the unit, a safe folder and the binary are there.
require_k0s_release() {
  if [ -z "$program" ]; then echo "systemd has no unit $unit that starts k0s" >&2; exit 1; fi
  find_package_folder
  find_k0s_release
  if [ -z "$binary" ]; then echo "$PACKAGE_DIR has no k0s ${TARGET_VERSION#v} for $architecture" >&2; exit 1; fi
}

verify_k0s_release() {
  require_k0s_release
  make_work_folder
  copy_k0s "$work/k0s" >&2
}

# k0s imports every file in its folder `images`, so the copy is made outside of it. From 1.31 on it does so at once, and
# labels the images with the file's path (pkg/component/worker/ocibundle.go). Before, it does so at its next start.
bring_k0s_bundle() {
  require_k0s_release
  bundle=$(k0s_bundle)
  [ -n "$bundle" ] || return 0
  if k0s_sum_problem "$bundle" | grep . >&2; then return 1; fi
  mkdir -p "$data/images"
  if ! cmp -s "$bundle" "$data/images/${bundle##*/}"; then
    cp "$bundle" "$data/bundle.part"
    mv "$data/bundle.part" "$data/images/${bundle##*/}"
  fi
  [ "$(k0s_minor "$("$program" version)")" -ge 31 ] || return 0
  for _ in $(seq 180); do
    if "$program" ctr images list | grep -qF "/images/${bundle##*/}"; then return; fi
    sleep 5
  done
  echo "k0s did not import ${bundle##*/}: see journalctl --unit $unit" >&2
  return 1
}

# The rename is atomic, so an interrupted step is repeated. The new file gets the SELinux label of the old one.
replace_k0s() {
  require_k0s_release
  present=$("$program" version)
  if [ "$(k0s_minor "$version")" -gt $(($(k0s_minor "$present") + 1)) ]; then
    echo "k0s $present cannot skip a minor version to reach $version: upgrade this machine to the next minor version first" >&2
    return 1
  fi
  new=${program%/*}/.k0s-new
  at_exit "rm -f '$new'"
  copy_k0s "$new" >&2
  chcon --reference "$program" "$new" 2>/dev/null || :
  mv -f "$new" "$program"
}

# Prints why the new k0s does not work yet, or nothing. admin.conf leads to the API server of this machine
# (cmd/controller/certificates.go).
k0s_unready_reason() {
  if ! reaches_k0s_target "$(k0s_status Version)"; then
    echo "k0s ${TARGET_VERSION#v} is not running"
  elif [ "$ROLE" != worker ] && ! "$program" kubectl --kubeconfig "$data/pki/admin.conf" get --raw /readyz \
    --request-timeout 5s >/dev/null 2>&1; then
    echo "the API server on this machine is not ready"
  elif [ "$(k0s_status 'Kube-api probing successful')" = false ]; then
    echo "the kubelet cannot reach the API server"
  fi
}

wait_for_k0s() {
  for _ in $(seq 100); do
    reason=$(k0s_unready_reason)
    if [ -z "$reason" ]; then wait_until_stable "$unit"; return; fi
    sleep 5
  done
  echo "$reason: see journalctl --unit $unit" >&2
  return 1
}
