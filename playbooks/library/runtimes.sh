# shellcheck shell=sh disable=SC2153  # Names in capitals are inputs of the playbook.
# Upgrades of containerd and Docker. Needs packages.sh and services.sh.

# check_unit UNIT: for preflight. Reports and fails if the machine does not have the service.
check_unit() {
  unit_program "$1" >/dev/null && return
  report_problem "no-unit/$1" "the machine has no service $1" \
    "plan without this machine; k3s, RKE2, k0s and MicroK8s upgrade their runtime themselves"
  return 1
}

# check_unit_is_packaged UNIT PACKAGES: for preflight. A new package is of no use if the unit starts another program.
check_unit_is_packaged() (
  unit=$1
  check_unit "$unit" || exit 0
  program=$(unit_program "$unit")
  owner=$(package_owner "$program") || owner="no package"
  for name in $2; do [ "$owner" != "$name" ] || exit 0; done
  report_problem "other-program/$unit" "the service $unit starts $program, which belongs to $owner and not to $2" \
    "name the right package in the plan's inputs, or upgrade that program in the way that it was installed"
)

# with_docker_versions COMMAND...: calls it with each of PACKAGES in VERSION as further arguments.
with_docker_versions() (
  if [ "$(package_manager)" = dnf ]; then sign=-; else sign='='; fi
  for name in $PACKAGES; do set -- "$@" "$name$sign$VERSION"; done
  "$@"
)

# Sets $file to a link to the uploaded package, and $packages to its folder. The link has the extension .deb or .rpm,
# which package managers require.
find_containerd_package() {
  make_work_folder
  packages=${work:?}
  file=$packages/$PACKAGE.$(package_format)
  ln -s "${EVENKEEL_UPLOADS:-}/var/lib/evenkeel/containerd/$PACKAGE.package" "$file"
}

# For preflight. Reports what would stop the installation, or the start of the new containerd.
check_containerd_package() {
  find_containerd_package
  if [ ! -e "$file" ]; then report_file "${FILE##*/}" missing && return; fi
  report_file "${FILE##*/}" present
  check_package_file "$file" || return 0
  inside=$("$(package_format)_describe" "$file")
  inside=${inside% *}
  if [ "${inside% *}" != "$PACKAGE" ] || ! is_version "${inside#* }" "$VERSION"; then
    report_problem package-misnamed "${FILE##*/} contains $inside, and not $PACKAGE $VERSION" \
      "correct the inputs FILE, PACKAGE and VERSION"
    return
  fi
  check_install_files "$file"
  extract_package "$file" "$work/new"
  for program in "$work/new/usr/bin/containerd" "$work/new/usr/sbin/containerd"; do
    if [ -x "$program" ]; then check_containerd_settings "$program"; fi
  done
  case $(installed_version "$PACKAGE" | sed 's/^[0-9]*://')/${VERSION#*:} in 1.*/[2-9].*) check_deprecations ;; esac
}

# check_containerd_settings PROGRAM: checks that the new containerd accepts the service's current configuration.
check_containerd_settings() (
  settings=$(containerd_settings_file)
  if ! "$1" --version >/dev/null 2>"$work/reason"; then
    report_problem containerd-does-not-run "the new containerd does not run here: $(as_one_line <"$work/reason")" \
      "bring the package for this release of the operating system"
  elif ! "$1" ${settings:+--config "$settings"} config dump >"$work/dump" 2>"$work/reason"; then
    # Show only the last line, which is the error. Other lines may quote passwords from the file.
    report_problem containerd-settings \
      "the new containerd refuses ${settings:-/etc/containerd/config.toml}: $(tail -n 1 "$work/reason" | as_one_line)" \
      "correct the file, so that both versions accept it"
  elif "$1" --version | grep -q ' v*[2-9]\.[0-9]' &&
    grep -Eq '^ *(runtime_type|snapshotter) = .(io.containerd.(runtime.v1.linux|runc.v1)|aufs).$' "$work/dump"; then
    report_problem containerd-settings \
      "${settings:-/etc/containerd/config.toml} names a v1 runtime or aufs, which containerd 2 does not have" \
      "use the runtime io.containerd.runc.v2 and the snapshotter overlayfs"
  fi
)

# Asks the running containerd which deprecated features it has used. containerd 2 has removed some of them.
check_deprecations() (
  if ! ctr deprecations list --format json >"$work/deprecations" 2>/dev/null; then
    report_unknown containerd-deprecations "\`ctr deprecations list\` fails, so old features in use are not known" \
      "start containerd if it is down; if it is older than 1.6.27 or 1.7.12, upgrade to the newest 1.7 first"
    exit 0
  fi
  grep -o 'io\.containerd\.deprecation/[a-z0-9-]*' "$work/deprecations" | cut -d / -f 2 | while read -r feature; do
    case $feature in
    pull-schema-1-image | aufs-snapshotter | runtime-v1 | runtime-runc-v1 | cri-api-v1alpha2)
      report_problem "containerd/$feature" "this machine uses $feature, which containerd 2 does not have" \
        "do what \`ctr deprecations list\` says, then restart containerd"
      ;;
    *)
      report_warning "containerd/$feature" "this machine uses $feature, which containerd 2 ignores or will lose" \
        "do what \`ctr deprecations list\` says"
      ;;
    esac
  done
)
