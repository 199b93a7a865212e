# shellcheck shell=bash
# Calls the shell library as the parts of os-patch.yaml do. Inputs are passed as variables.

expect() {
  if [ "$2" = "$3" ]; then echo "ok: $1" && return; fi
  echo "FAILED: $1" && diff <(echo "$2") <(echo "$3")
  exit 1
}

# shellcheck disable=SC2016  # The inner shell expands the variables.
library() {
  RUN_ID=lab LOCK_WAIT=20 RELEASE='' sh -ec 'for name in $0 files apt rpm packages services runtimes reboot selection updates \
    repack old-kernels way-back pending-updates; do . /opt/library/$name.sh; done; eval "$1"' "$1" "$2" </dev/null
}

# Writes the lines of the preflight to /tmp/plan, and prints the planned packages.
plan() {
  library preflight 'check_sources; check_updates; check_way_back_of_updates' >/tmp/plan
  awk -F '\t' '$2 == "update" { print $3 }' /tmp/plan | sort
}

# findings KIND: prints the codes of the last plan.
findings() { awk -F '\t' -v kind="$1" '$2 == kind { print $3 }' /tmp/plan; }

show_log() { cat /tmp/log && false; }

# Installs the last plan.
install_plan() (
  export EVENKEEL_UPDATES=exact EVENKEEL_UPDATES_0
  EVENKEEL_UPDATES_0=$(awk -F '\t' '$2 == "update" { print $3, $4, ($5 == "" ? "-" : $5) }' /tmp/plan)
  library '' 'updates_from_sources; fetch_updates; keep_new_files; keep_old_files' >/tmp/log 2>&1 || show_log
  library '' 'updates_from_kept_files; install_updates record_way_back; name_newer_updates' >>/tmp/log 2>&1 || show_log
  library '' 'updates_from_kept_files; updates_are_installed'
)

undo() { library '' take_updates_back >>/tmp/log 2>&1 || show_log; }

# pending updates|security: prints what `evenkeel facts` learns, as a user who is not root.
pending() {
  export -f library
  setpriv --reuid nobody --regid nogroup --clear-groups env HOME=/nonexistent bash -c 'library "" "print_pending_updates || :"' |
    sed -En "s/^(updates\t[0-9]+|security)\t/\1 /; s/^$1(\t[0-9]+)? //p" | tr '\t' '\n' | sort
}

# changed_since FILE: prints the packages that differ from that output of `state`, which each script defines.
changed_since() { state | comm -13 "$1" - | cut -d ' ' -f 1 | sort -u; }
