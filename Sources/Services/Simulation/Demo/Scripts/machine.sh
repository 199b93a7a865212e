#!/bin/sh
# The machines of the practice cluster.
#
#   machine.sh create ADDRESS NAME    makes the machine's files
#   machine.sh start ADDRESS          runs the machine until it reboots
#   machine.sh isolates ADDRESS       succeeds if this computer can run a machine
#   machine.sh session                runs an SSH client's command on the machine that it connected to
#
# A machine has its own Linux namespaces, with no network and no capabilities. Of this computer, it sees only the
# programs and libraries, read-only. Without such namespaces, only the practice playbook runs.
set -eu
export LC_ALL=C PATH=/usr/bin:/bin:/usr/sbin:/sbin

files=${0%/*}
base=${files%/*}
system_folders="usr bin sbin lib lib32 lib64 etc/alternatives"

create() {
    mkdir -p "$root"
    cd "$root"
    mkdir -p boot dev etc home ../local/bin ../local/sbin opt practice proc root run srv tmp var/lib var/log var/tmp
    for folder in $system_folders; do
        if [ -L "/$folder" ]; then ln -s "$(readlink "/$folder")" "$folder"; else mkdir "$folder"; fi
    done
    ln -s ../run var/run
    ln -s /proc/self/fd dev/fd
    ln -s fd/0 dev/stdin
    ln -s fd/1 dev/stdout
    ln -s fd/2 dev/stderr
    touch dev/null dev/zero dev/random dev/urandom
    [ ! -e /etc/ld.so.cache ] || cp /etc/ld.so.cache etc
    cp "$identity/machine-id" etc
    echo root:x:0:0:root:/root:/bin/sh >etc/passwd
    echo root:x:0: >etc/group
    printf 'ID=debian\nVERSION_ID="12"\nPRETTY_NAME="Debian GNU/Linux 12 (bookworm)"\n' >etc/os-release
    echo "$1" | tee "$machine/name" >etc/hostname
}

in_namespaces() {
    exec unshare --user --map-root-user --mount --net --ipc --uts --pid --fork --kill-child "$0" "$@"
}

# mount_read_only SOURCE TARGET: also covers the mounts below SOURCE.
mount_read_only() {
    mount --rbind "$1" "$2"
    points=$(findmnt --submounts --raw --noheadings --output TARGET --mountpoint "$2")
    for point in $points; do mount -o remount,bind,ro "$point"; done
}

# Writes nothing to the machine's files, because a playbook might have replaced one with a link to this computer.
mount_all() {
    for folder in $system_folders; do
        [ -L "/$folder" ] || [ ! -d "/$folder" ] || mount_read_only "/$folder" "$root/$folder"
    done
    for device in null zero random urandom; do mount_read_only "/dev/$device" "$root/dev/$device"; done
    mount_read_only "$files" "$root/practice"
    [ ! -d /usr/local ] || mount --bind "$machine/local" "$root/usr/local"
    mount -t tmpfs -o size=16m tmpfs "$root/run"
    # The user root could change the settings of the real kernel in a writable /proc.
    mount -t proc -o ro proc "$root/proc"
    mount_read_only "$identity/boot_id" "$root/proc/sys/kernel/random/boot_id"
}

# Runs as PID 1 of a machine.
boot() {
    # /proc is still that of this computer, so this is the ID by which a session finds the machine.
    read -r pid _ </proc/self/stat
    mount_all
    [ -e "$machine/has-booted" ] || touch "$machine/has-booted" "$root/run/reboot-required"
    hostname "$(cat "$machine/name")" || :
    echo "$pid" >"$machine/pid"
    exec chroot "$root" /practice/bin/practice-enter practice-init
}

refuse() {
    echo "error: this computer cannot isolate the practice machines, so only the practice playbook runs there" >&2
    exit 126
}

# run_here COMMAND: without namespaces, the caller must have checked that the command is harmless.
run_here() {
    cd "$root/root"
    SSH_ORIGINAL_COMMAND=$1 SHELL=/bin/sh HOME=$root/root PRACTICE_FILES=$files PATH=$files/bin:$PATH \
        "$base/identities/session"
}

run_isolated() {
    read -r pid <"$machine/pid"
    # If another process has got this ID, the command fails: only a machine has the folder /practice.
    nsenter --target "$pid" --user --mount --net --ipc --uts --pid --preserve-credentials --root --wd \
        /practice/bin/practice-enter sh -c "$1"
}

# Prints what etcd's gateway would answer to the status, member list and alarm requests.
answer_as_etcd() {
    case $(cat "$machine/name") in
    cp-*) ;;
    *) exit 3 ;;
    esac
    printf '{"header":{"member_id":"%s"},"leader":"1",' "${address##*.}"
    echo '"version":"3.6.11","dbSize":"25165824","dbSizeInUse":"20971520"}'
    echo '{"members":[{"ID":"1","name":"cp-1"},{"ID":"2","name":"cp-2"},{"ID":"3","name":"cp-3"}]}'
    echo '{}'
}

# Puts practice-step in front of the `run` script of a step, inside the step's lock and timeout.
with_faults() {
    awk '/^_evenkeel_own=\047/ && !/\/undo|\/prepare\// { is_step = 1 } { lines[NR] = $0 }
        END { for (i = 1; i <= NR; i++) {
            if (is_step && lines[i] ~ /^if timeout -k [0-9]+ 9 true </) print "set -- practice-step \"$@\""
            print lines[i]
        } }'
}

# Succeeds if Evenkeel's text has no script but those of the practice playbook.
is_harmless() {
    case $1 in
    "{"*) ! printf '%s\n' "$1" | grep '^set -- ' | grep -q -v -E \
        "^set -- (timeout (-k [0-9]+ )?[0-9]+ \"[$]@\"|sh -ec 'practice-updates (check|install)')$" ;;
    *'say clock "'*) ;;
    *) return 1 ;;
    esac
}

# answer COMMAND...: runs the command in place of Evenkeel's script, whose first line, with its mark, is in $first.
answer() {
    mark=${first#*_evenkeel_mark=}
    echo "${mark%%;*} begin -"
    code=0
    ("$@") || code=$?
    echo "${mark%%;*} end $code"
    exit "$code"
}

session() {
    command=${SSH_ORIGINAL_COMMAND:-sh}
    run=run_isolated
    [ -e "$files/isolated" ] || run=run_here
    if [ "$run" = run_isolated ] && [ ! -s "$machine/pid" ]; then
        echo "the machine is off" >&2
        exit 255
    fi
    case $command in
    "sh -s" | *"exec sudo -n sh -s; exec sh -s'")
        IFS= read -r first || :
        # An upload sends a line, and waits for the answer before it sends the next.
        case $run:$first in
        run_isolated:*"umask go-w; printf"*)
            run_isolated "set -a; $first; exec sh -s"
            exit
            ;;
        *"umask go-w; printf"*) refuse ;;
        esac
        text=$(cat)
        case $text in
        *"find_local_etcd || { status="*) answer answer_as_etcd ;;
        *"/evenkeel}; check_etcd_snapshot"*) answer : ;;
        *"/evenkeel}; take_etcd_snapshot"*) answer echo "evenkeel-notice: the practice cluster only pretends the etcd snapshot" ;;
        true?") </dev/null; "*) answer : ;;
        # A practice machine has no kubelet, and this computer's is not its business.
        *"show \"\${config:-/var/lib/kubelet/config.yaml}\""*) answer : ;;
        esac
        [ "$run" = run_isolated ] || is_harmless "$text" || refuse
        printf '%s\n' "$first" "$text" | with_faults | "$run" "sh -s"
        ;;
    true) ;;
    "sh -s '"*"/boot_id' '/etc/machine-id'")
        first=$(cat)
        answer cat "$identity/boot_id" "$identity/machine-id"
        ;;
    *)
        [ "$run" = run_isolated ] || refuse
        [ "$command" != internal-sftp ] || command=practice-sftp
        run_isolated "$command"
        ;;
    esac
}

action=$1
if [ "$action" = session ]; then address=$(echo "$SSH_CONNECTION" | cut -d ' ' -f 3); else address=$2; fi
machine=$base/machines/$address
root=$machine/root
identity=$base/identities/$address

case $action in
create) create "$3" ;;
start) in_namespaces boot "$address" ;;
boot) boot ;;
isolates) command -v nsenter && in_namespaces try "$address" ;;
try)
    mount_all
    chroot "$root" /practice/bin/practice-enter sh -c 'test ! -w /usr/bin && test ! -w /proc/sys/kernel/panic'
    ;;
session) session ;;
esac
