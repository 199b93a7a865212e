# shellcheck shell=sh disable=SC2154,SC2034  # The variables are shared with files.sh and kubeadm.sh.
# evenkeel include=kubeadm.sh
# Runs the checks of a kubeadm upgrade in one script, so that they unpack each package and ask each question only once.

# The unpacked programs stay until the script ends. They must not use up the space that the checks require, so on a
# disk with little room each check works alone.
begin_check_group() {
  make_work_folder
  check_output=$work/output
  [ $(($(free_mib "$work") - 1000)) -ge "$FREE_MIB" ] 2>/dev/null || return 0
  view_packages
  shared_work=$work
}

# run_check NAME COMMAND: a failure ends only this check. Without a report it becomes a problem with the name as its
# code, as for a check that has its own script.
run_check() {
  # The shell would ignore `set -e` on the left side of `||`.
  set +e
  (set -e; eval "$2") >"$check_output" 2>&1
  check_code=$?
  set -e
  cat "$check_output"
  [ "$check_code" != 0 ] || return 0
  if grep -Eq '^evenkeel-check.(problem|unknown|(file|image).*missing$)' "$check_output"; then return 0; fi
  cause=$(grep -v -e ^evenkeel-check -e '^ *$' "$check_output" | tail -n 1)
  # shellcheck disable=SC1111  # Evenkeel's messages have these quotation marks.
  report_problem "$1" "the check “$1” has failed: ${cause:+$cause (}exit status $check_code${cause:+)}"
}
