# shellcheck shell=sh
if [ -d /run/systemd/system ]; then
    systemctl disable --now evenkeel-agent.service evenkeel-maintain.service evenkeel-watch.service 2>/dev/null || true
fi
