# Creates the service account, and its home for state and keys. The home is not /var/lib/evenkeel, because playbooks use
# that folder as root.
# shellcheck shell=sh
home=/var/lib/evenkeel-service
old_home=/var/lib/evenkeel
getent passwd evenkeel >/dev/null || useradd --system --user-group --home-dir "$home" --no-create-home \
    --shell /usr/sbin/nologin evenkeel
install -d -m 0750 -o evenkeel -g evenkeel "$home"
chown root:evenkeel /etc/evenkeel

has_old_home() { [ "$(getent passwd evenkeel | cut -d: -f6)" = "$old_home" ]; }
is_owned_by_account() { [ "$(stat --format %U "$1" 2>/dev/null)" = evenkeel ]; }

# Moves the account's files and all hidden files to the new home. Symlinks keep the old paths valid.
move_home() {
    [ -d "$old_home" ] || return 0
    for path in "$old_home"/.[!.]* "$old_home"/*; do
        name=$(basename "$path")
        if [ ! -e "$path" ] || [ -e "$home/$name" ]; then continue; fi
        case $name in .*) ;; *) is_owned_by_account "$path" || continue ;; esac
        mv "$path" "$home/"
        ln -s "$home/$name" "$path"
    done
    chown root:evenkeel "$old_home"
    chmod 0750 "$old_home"
}

# Earlier packages made /var/lib/evenkeel the account's home. usermod refuses while a process of the account runs.
stopped=
if has_old_home || is_owned_by_account "$old_home"; then
    for service in evenkeel-agent evenkeel-maintain evenkeel-watch; do
        [ -d /run/systemd/system ] || break
        case $(systemctl is-active "$service") in active | activating) stopped="$stopped $service" ;; esac
    done
    # shellcheck disable=SC2086 # It is a list of names.
    [ -z "$stopped" ] || systemctl stop $stopped
    if ! has_old_home || usermod --home "$home" evenkeel; then
        move_home
        echo "evenkeel: the files of the account evenkeel are now in $home"
    else
        echo "evenkeel: $old_home is still the account's home: end its processes, and install the package again" >&2
    fi
fi
