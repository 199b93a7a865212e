# shellcheck shell=sh disable=SC2154  # files.sh sets $work.
# evenkeel include=files.sh,kubelet-checks.sh
# Finds scheduled jobs that delete files in the volumes of running pods, or change their permissions. Most run once a
# day, so no pod shows the harm before the whole cluster has the job.

check_scheduled_jobs() (
  make_work_folder
  kubelet_command >"$work/arguments"
  pods=$(kubelet_root | sed 's,/*$,/pods,')
  { cleaning_tmpfiles_rules "$pods"; modifying_scripts "$pods"; } | sort -u | while read -r file; do
    report_problem "scheduled-job$file" "$file deletes or modifies files in the volumes of running pods" "exclude the kubelet's directory"
  done
)

# cleaning_tmpfiles_rules PODS: prints the files with a rule that ages this directory, its parents or its content. The sixth
# field is the age, and the type x excludes a path: see tmpfiles.d(5).
cleaning_tmpfiles_rules() {
  systemd-tmpfiles --cat-config --no-pager | awk -v pods="$1/" '
    /^# \/[^ ]*\.conf( -> .*)?$/ { file = $2 }
    { path = $2 "/"; sub(/\/+$/, "/", path); covers = index(pods, path) == 1 }
    $1 == "x" && covers { is_excluded = 1 }
    $1 ~ /^[dDevqQ]/ && $6 ~ /[0-9]/ && (covers || index(path, pods) == 1) { cleaning[file] = 1 }
    END { if (!is_excluded) for (file in cleaning) print file }'
}

# modifying_scripts PODS: only a sweep of a whole tree counts. A plain `rm` or `chmod` usually concerns the script's own output.
modifying_scripts() {
  sweeps='tmpwatch|tmpreaper|[[:space:]]-delete|(-exec|xargs).*[ /](rm|truncate|chmod|chown|chgrp) |ch(mod|own|grp) -R'
  scheduled_files | while read -r file; do
    commands=$(grep -Iv '^[[:space:]]*#' "$file") || continue
    printf '%s\n' "$commands" | grep -qF -e "$1" -e /kubelet/pods -e kubernetes.io~empty-dir || continue
    if printf '%s\n' "$commands" | grep -Eq "$sweeps"; then echo "$file"; fi
  done
}

# Prints the crontabs, the units that active timers start, and the scripts that these name.
scheduled_files() {
  {
    find /etc/crontab /etc/cron.* /var/spool/cron -type f
    systemctl list-units --type timer --state active --plain --no-legend --full | awk '{ print $1 }' |
      xargs -r -d '\n' systemctl show --property Unit --value -- | grep . |
      xargs -r -d '\n' systemctl show --property FragmentPath --value -- | grep .
  } | while read -r file; do
    echo "$file"
    grep -Ev '^[[:space:]]*#' "$file" | grep -Eo '/(usr|opt|root|home|etc|srv)/[[:alnum:]_./-]+'
  done | sort -u | while read -r file; do [ ! -f "$file" ] || echo "$file"; done
}
