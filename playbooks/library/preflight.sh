# shellcheck shell=sh
# Every preflight script has these functions. They print the lines that Evenkeel reads.

# report_line FIELD...: prints one tab-separated line. Control characters in a field become spaces.
report_line() (
  line=evenkeel-check
  for field in "$@"; do line=$line$(printf '\t')$(printf %s "$field" | LC_ALL=C tr '\000-\037' ' '); done
  printf '\n%s\n' "$line"
)

# report_problem CODE TEXT FIX: the work would fail on this machine, or lose something.
report_problem() { report_line problem "$@"; }

# report_unknown CODE TEXT FIX: the check could not be completed.
report_unknown() { report_line unknown "$@"; }

# report_warning CODE TEXT FIX: the maintenance can run, but the user should know this first.
report_warning() { report_line warning "$@"; }

# report_file NAME present|missing: the work needs this file.
report_file() { report_line file "$@"; }

# report_image NAME present|missing: the work needs this image, on the node or in its registry.
report_image() { report_line image "$@"; }

# report_lost_settings COMPONENT PLACE: sends the documents that kubeadm-settings.sh has made to KeptSettingsCheck.
report_lost_settings() (
  sides='present default configured patched'
  if [ "$1" = kubelet ]; then sides="$sides stated effective"; fi
  report_line settings "{$(
    printf '"%s": "%s", ' place "$2" api "${api:-}" address "${address:-}" otherMinor "${is_other_minor:-}"
    for side in $sides; do
      if [ -s "$side.json" ]; then printf '"%s": %s, ' "$side" "$(sed 's/^ *//' "$side.json")"; fi
    done
  )\"component\": \"$1\"}"
)
