# shellcheck shell=sh
# Updates of the operating system, from the machine's package sources or from a folder. Needs packages.sh and reboot.sh.
#
# A script first chooses where the updates come from, with one of the three functions `updates_from_…`.

# Uses the machine's current package lists. fetch_updates refreshes them.
updates_from_sources() { open_package_manager; }

# Uses a refreshed copy of the package lists, so the machine does not change. Fails if a source is unreachable.
updates_from_copy_of_sources() {
  open_package_manager
  "${manager:?}_use_copy"
  "${manager}_refresh"
}

# Uses the files in $packages. Kubernetes packages are excluded, because they may be stored there for a later upgrade.
updates_from_folder() {
  [ -n "${packages:-}" ] || find_package_folder
  open_package_manager
  folder_index >"${scratch:?}/index"
  for_this_architecture <"$scratch/index" | grep -Ev "^($(kubernetes_packages)|kubectl|kubernetes-cni|cri-tools) " \
    >"$scratch/offered" || :
  if [ ! -s "$scratch/index" ] && [ -z "$(unusable_files)" ]; then
    echo "there is no .${format:?} file in $PACKAGE_DIR: copy the updates to it, or give --input PACKAGES=FOLDER" >&2
    exit 2
  fi
  "${manager}_use_files"
  if [ "$manager" = apt ]; then new_kernels=$(newer_kernel_packages); fi
}

# These packages must not become newer than the control plane.
kubernetes_packages() { echo 'kubelet|kubeadm|cri-o|rke2-(server|agent|common)'; }

# Prints the kernel packages in the folder that are newer than the installed ones of their kind, unless a kernel is on
# hold. On Debian and Ubuntu each kernel version has its own package name, so apt does not treat it as an update.
newer_kernel_packages() (
  if deb_holds | grep -q '^linux-'; then exit 0; fi
  # The kind is the name without the version: linux-image--amd64.
  kinds() { sed -En 's/^((linux-[a-z-]*-)[0-9]+\.[0-9.]+(-[0-9]+|\+[a-z0-9+]+)?([^ ]*)) ([^ ]*).*/\2\4 \1 \5/p'; }
  installed=$(deb_states | grep ' installed ' | kinds)
  for kind in $(echo "$installed" | cut -d ' ' -f 1 | sort -u); do
    { echo "$installed" | sed 's/$/ installed/'; kinds <"$scratch/offered"; } | awk -v kind="$kind" '$1 == kind' |
      sort -V | tail -n 1 | awk '$4 == "" { print $2 }'
  done
)

# with_updates COMMAND: calls it with the request for all updates.
# shellcheck disable=SC2086  # Each name is one argument.
with_updates() { "$1" upgrade ${new_kernels:-}; }

# Succeeds if nothing is left to install. Ends the script with 2 if that cannot be known.
updates_are_installed() {
  "${format:?}_unfinished" >"$scratch/reason"
  [ ! -s "$scratch/reason" ] || return 1
  with_updates "${manager}_simulate" >"$scratch/changes" || exit 2
  ! grep -q '^install ' "$scratch/changes"
}

# answer_whether_needed FUNCTION: implements a playbook's `needed`. FUNCTION is one of the `updates_from_…` functions.
# Exits with 0 if updates or a reboot are pending, with 1 if certainly not, and with another code on errors.
answer_whether_needed() {
  # shellcheck disable=SC2016  # A command that fails with 1 would end the script with the answer "no".
  at_exit '[ "$exit_code" != 1 ] || [ -n "${is_sure:-}" ] || exit_code=2'
  wait_for_lock since-its-start
  "$1"
  updates_are_installed || exit 0
  if [ -n "$(reboot_reason)" ]; then exit 0; fi
  { "${manager}_stuck"; unusable_files; } >"$scratch/reason"
  if [ -s "$scratch/reason" ]; then
    echo "an update cannot be installed: $(as_one_line <"$scratch/reason")" >&2
    exit 2
  fi
  # shellcheck disable=SC2034  # It is read at the exit.
  is_sure=yes
  exit 1
}

# Prints the package files that may be needed but cannot be used: unreadable, or for the wrong architecture.
unusable_files() (
  [ -e "$scratch/index" ] || exit 0
  for file in "${packages:?}"/*."$format"; do
    [ -e "$file" ] || continue
    cut -d ' ' -f 4- "$scratch/index" | grep -qxF "$file" || printf '%s\n' "$file"
  done
  # The folder may serve several architectures. Report an installed package only if all its files are for other ones.
  { "${format}_installed_names" | sed 's/^/installed /'; for_this_architecture <"$scratch/index" | sed 's/^/fits /'; } |
    awk 'FILENAME == "-" { seen[$1, $2] = 1; next }
      ("installed", $1) in seen && !(("fits", $1) in seen) && $3 != "src"' - "$scratch/index" | cut -d ' ' -f 4-
)

# fetch_request REQUEST: downloads the packages, and tests them as far as that is possible without installing them.
fetch_request() { wait_for_lock && "${manager}_refresh" && "${manager}_rehearse" "$@"; }

fetch_updates() { with_updates fetch_request; }

install_updates() { with_updates apply_request; }

# For preflight, in place of updates_from_copy_of_sources. If a source is unreachable, reports it and ends the script.
check_sources() {
  updates_from_sources
  "${manager}_use_copy"
  if ! "${manager}_refresh" 2>"$scratch/reason"; then report_refusal && exit 0; fi
}

# For preflight. Reports what would stop install_updates, and updates that must not be installed.
check_updates() {
  unusable_files | while IFS= read -r file; do check_package_file "$file" || :; done
  with_updates check_request
  report_pending_updates
  [ -s "$scratch/changes" ] || return 0
  check_kubernetes_stays
  check_containerd_update
  stuck=$("${manager}_stuck" | as_one_line)
  [ -n "$stuck" ] || return 0
  # An unusable update in a folder is a problem, because the user chose it. A mirror may be only temporarily incomplete.
  report=report_warning
  [ ! -e "$scratch/offered" ] || report=report_problem
  $report update-kept-back "an update cannot be installed: $stuck" "bring the packages that it needs too"
}

# For the estimate of the run's length: the number of updates, and whether a reboot will probably follow them.
report_pending_updates() (
  [ -e "$scratch/changes" ] || exit 0
  core='linux-image|linux-firmware|kernel|libc6 |glibc |systemd |dbus |dbus-broker |[a-z0-9-]*microcode'
  next=
  if grep -Eq "^install ($core)" "$scratch/changes" || [ -n "$(reboot_reason)" ]; then next=reboot; fi
  report_line updates "$(grep -c '^install ' "$scratch/changes" || :)" "$next"
)

package_minor() { echo "$1" | sed -E 's/^([0-9]+:)?([0-9]+\.[0-9]+).*/\2/'; }

check_kubernetes_stays() (
  grep -E "^install ($(kubernetes_packages)|containerd(\.io)?) " "$scratch/changes" | while read -r _ name version; do
    old=$(package_minor "$(installed_version "$name")") new=$(package_minor "$version")
    # A patch of RKE2 restarts it, needs new images, and can bring another minor of etcd.
    case $name in rke2-*) old=$(installed_version "$name") new=$version ;; esac
    case $manager in
    apt) fix="run \`apt-mark hold $name\`" ;;
    dnf) fix="add $name to the line \`exclude\` of its repository" ;;
    zypper) fix="run \`zypper addlock $name\`" ;;
    esac
    case $name in
    containerd*)
      [ -z "$old" ] || [ "${old%.*}" = "${new%.*}" ] ||
        report_problem containerd-not-held "the updates would take $name from $old to $new" \
          "$fix, and upgrade it with the playbook containerd-upgrade"
      ;;
    *)
      [ -z "$old" ] || [ "$old" = "$new" ] ||
        report_problem kubernetes-not-held "the updates would take $name from $old to $new" \
          "$fix, and upgrade Kubernetes with \`evenkeel plan upgrade\`"
      ;;
    esac
  done
)

# trusted_update NAME VERSION: prints the package's file, if root may start its programs. apt moves a download out of
# `partial` when it has verified it. The test of dnf can run without signatures.
trusted_update() {
  [ -n "${unsafe:-}" ] || grep -s "^$1 $2 " "$scratch/offered" | cut -d ' ' -f 4-
  find "$scratch" -type f -name "${1}[-_][0-9]*.$format" ! -path '*/partial/*' | while read -r file; do
    if [ "$format" = deb ] || LC_ALL=C rpm --checksig "$file" | grep -q 'signatures OK$'; then echo "$file"; fi
  done
}

# Another minor of containerd has other defaults. A copy of an older playbook does not include runtimes.sh.
check_containerd_update() (
  update=$(sed -En 's/^install (containerd(\.io)? )/\1/p' "$scratch/changes" | head -n 1)
  [ -n "$update" ] || exit 0
  old=$(package_minor "$(installed_version "${update% *}")") new=$(package_minor "${update#* }")
  [ "$old" != "$new" ] && [ "${old%.*}" = "${new%.*}" ] || exit 0
  file=$(trusted_update "${update% *}" "${update#* }" | head -n 1)
  if [ -n "$file" ] && command -v check_containerd_of >/dev/null; then
    make_work_folder
    check_containerd_of "$file"
  else
    report_warning containerd/not-compared "the updates take containerd from $old to $new, which was not tried" \
      "upgrade it first, with the playbook containerd-upgrade"
  fi
)
