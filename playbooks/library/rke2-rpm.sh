# shellcheck shell=sh disable=SC2154,SC2034  # rancher.sh sets the variables, and reads $wanted.
# evenkeel include=packages.sh,rancher.sh
# The upgrade of RKE2 on nodes that have it from RPM packages.
#
# The names of the packages are from rpm/*/*/*.spec of rancher/rke2-packaging. A package's version has ~ in place of the
# + of the release (do_install_rpm in install.sh of rancher/rke2).

is_from_rpm() { [ -n "$program" ] && [ "$(rpm_owner "$program")" = rke2-common ]; }

# A node gets the packages that it has. Some nodes have both that of the server and that of the agent.
rke2_package_names() { rpm_installed_names | grep -xE 'rke2-(common|server|agent)' | sort -u; }

# is_target_package VERSION: takes a version such as 1.36.2~rke2r1-0.el9.
is_target_package() { is_target "v$(echo "${1%-*}" | sed 's/~rke2r/+rke2r/; s/~/-/')"; }

has_rke2_packages() (
  for name in $(rke2_package_names); do
    for version in $(rpm_installed "$name"); do is_target_package "$version" || exit 1; done
  done
)

# rke2_package_file NAME: prints the release's file for this machine, or fails. One folder can have the files for
# several systems, so a file with the ending of the installed package, such as el9, comes first.
rke2_package_file() (
  system=$(rpm_installed "$1" | sed -n '$s/.*-[0-9]*//p')
  for file in "$release/$1"-[0-9]*.rpm; do
    name=${file##*/} architecture=${file%.rpm}
    version=${name#"$1"-}
    is_target_package "${version%.*.rpm}" || continue
    rpm_architectures | grep -qxF "${architecture##*.}" || continue
    case $name in *"$system".*.rpm) echo "2 $file" ;; *) echo "1 $file" ;; esac
  done | sort -V | tail -n 1 | cut -c 3- | grep .
)

rke2_package_pattern() { echo "$1-$(echo "${TARGET_VERSION#v}" | tr +- '~~')*.$(rpm_architectures | head -n 1).rpm"; }

# with_rke2_packages COMMAND: calls it with the files. What they depend on, such as rke2-selinux, is in the same folder.
with_rke2_packages() (
  for name in $(rke2_package_names); do
    file=$(rke2_package_file "$name") || { echo "$(shown "$(rke2_package_pattern "$name")") is missing" >&2; exit 1; }
    set -- "$@" "$file"
  done
  packages=$release
  "$@"
)

check_rke2_packages() {
  check_package_folder
  find_release
  wanted=v${TARGET_VERSION#v} is_complete=yes
  for name in $(rke2_package_names); do
    if file=$(rke2_package_file "$name"); then
      report_file "$wanted/${file##*/}" present
    else
      report_file "$wanted/$(rke2_package_pattern "$name")" missing
      is_complete=no
    fi
  done
  if [ "$is_complete" = yes ]; then with_rke2_packages check_install_files; fi
  check_image_archives
}

verify_rke2_packages() {
  require_release
  with_rke2_packages rpm_is_whole_each
}

rpm_is_whole_each() { for file in "$@"; do rpm_is_whole "$file" || return; done; }

# The images come first, because the packages restart a running RKE2 (%postun in rke2-server.spec).
install_rke2_packages() {
  require_release
  place_image_archives
  with_rke2_packages install_files
}
