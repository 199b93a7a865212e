#!/bin/sh
# The programs of a practice machine. Each is a link to this file.

# has_fault NAME: succeeds if the fault is switched on for this node.
has_fault() { [ "$(cat "$PRACTICE_FILES/faults/$1" 2>/dev/null)" = "$NODE" ]; }

# The signal comes a moment later, so that the command can answer first.
request_reboot() {
    [ "$PRACTICE_FILES" = /practice ] || exit 1
    (sleep 0.5 && kill -s TERM 1) </dev/null >/dev/null 2>&1 &
}

case ${0##*/} in
practice-enter)
    cd /root || exit
    # Without capabilities, a script cannot undo a read-only mount or leave the machine's folder.
    exec setpriv --bounding-set=-all --inh-caps=-all --no-new-privs env -i HOME=/root USER=root \
        PRACTICE_FILES=/practice PATH=/practice/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin "$@"
    ;;
practice-init)
    trap 'exit 0' TERM
    # The machine also ends if its folder is deleted.
    while [ -e /practice/isolated ]; do
        sleep 60 &
        wait $!
    done
    ;;
practice-step)
    if has_fault hang; then echo "Waiting for the lock of the package database"; fi
    while has_fault hang; do sleep 1; done
    if has_fault fail; then
        echo "E: Unable to fetch some archives" >&2
        exit 100
    fi
    if has_fault down; then touch "$HOME/.kubelet-broken"; fi
    "$@" || exit
    [ -z "${TARGET_VERSION-}" ] || echo "$TARGET_VERSION" >"$HOME/.kubelet-version"
    ;;
practice-updates)
    if [ "$1" = check ]; then exec grep -q -s -x "$RUN_ID ${TARGET_VERSION-}" "$HOME/.updates"; fi
    echo "Fetching 3 packages"
    sleep 1
    echo "$RUN_ID ${TARGET_VERSION-}" >"$HOME/.updates"
    echo "3 packages are installed"
    ;;
practice-sftp)
    for folder in /usr/lib/openssh /usr/libexec/openssh /usr/lib/ssh /usr/libexec; do
        [ ! -x "$folder/sftp-server" ] || exec "$folder/sftp-server"
    done
    exit 127
    ;;
reboot | shutdown) request_reboot ;;
systemctl)
    case " $* " in
    *" reboot "*) request_reboot ;;
    *" is-active "*) echo active ;;
    *" is-enabled "*) echo enabled ;;
    esac
    ;;
sudo)
    while [ "${1#-}" != "$1" ]; do shift; done
    exec "$@"
    ;;
df)
    echo "Filesystem 1024-blocks Used Available Capacity Mounted on"
    echo "/dev/vda1 104857600 20971520 83886080 20% /"
    ;;
kubelet) echo "Kubernetes $(cat "$HOME/.kubelet-version" 2>/dev/null || echo v1.35.4)" ;;
*) echo "${0##*/} $*: a practice machine only pretends this." >&2 ;;
esac
