# Restarts the running services with the new program, and starts those that `account.sh` has listed in $stopped.
# shellcheck shell=sh
if [ -d /run/systemd/system ]; then
    systemctl daemon-reload || true
    systemctl try-restart evenkeel-agent.service evenkeel-maintain.service evenkeel-watch.service || true
    # shellcheck disable=SC2086,SC2154 # It is a list of names.
    [ -z "$stopped" ] || systemctl start $stopped || true
fi
