# shellcheck shell=sh disable=SC2154,SC2034  # Callers set $runtime and $runtime_process, and read $answer.
# Functions for systemd services, and for asking a registry with the settings of the container runtime's service.

# wait_until_stable UNIT...: waits up to a minute until all units keep the same process for five seconds. `is-active` is
# not enough, because a unit in a crash loop is briefly active after each restart.
wait_until_stable() (
  for _ in 1 2 3 4 5 6 7 8 9 10 11 12; do
    before=$(systemctl show --property MainPID "$@")
    sleep 5
    down=
    for unit in "$@"; do systemctl is-active --quiet "$unit" || down=$unit; done
    if [ -z "$down" ] && [ "$(systemctl show --property MainPID "$@")" = "$before" ]; then exit 0; fi
  done
  cause=$(for unit in "$@"; do unit_error "$unit"; done | sed -n 1p)
  echo "$(echo "${down:-$*}" | sed 's/ / or /g') does not stay up: ${cause:+$cause; }see journalctl$(printf ' --unit %s' "$@")" >&2
  exit 1
)

# unit_error UNIT: prints what its program has logged last before it failed, if it has failed in the last minutes.
unit_error() {
  journalctl --unit "$1" --since -2min --no-pager --output short-unix 2>/dev/null |
    awk '$3 ~ /^systemd\[/ { if (/process exited, code=/) { cause = error != "" ? error : line }; error = ""; next }
      sub(/^[0-9][^ ]* [^ ]* [^ ]* /, "") { line = $0; if (/^([EF][0-9]+ |panic|[Ee]rror|[a-z0-9]+: )|level=fatal/) error = $0 }
      END { sub(/^[EF][0-9]+ [^]]*\] /, "", cause); if (cause != "") print substr(cause, 1, 400) }'
}

# unit_property UNIT NAME: prints the value. Old versions of systemd do not have the option --value.
unit_property() { systemctl show --property "$2" "$1" 2>/dev/null | sed -n "s/^$2=//p"; }

# unit_program UNIT: prints the program that the unit starts, without links in its path. Fails if there is no such unit.
unit_program() (
  program=$(unit_property "$1" ExecStart | sed -n 's/^{ path=\([^ ]*\) .*/\1/p' | tail -n 1)
  [ -n "$program" ] || exit 1
  case $program in /*) ;; *) program=$(command -v "$program") || exit 1 ;; esac
  # If a shell or a script starts the program, only the running process shows which one it is.
  if [ "$(head -c 2 "$program" 2>/dev/null)" = '#!' ] || echo "$program" | grep -Eq '/(env|sh|bash|dash)$'; then
    running=$(readlink "/proc/$(unit_property "$1" MainPID)/exe" 2>/dev/null | sed 's/ (deleted)$//')
    case $running in '' | */sh | */bash | */dash | */busybox) ;; *) program=$running ;; esac
  fi
  readlink -f "$program" || printf '%s\n' "$program"
)

# unit_option UNIT OPTION: prints the value that the unit gives its program for an option such as --config.
unit_option() {
  unit_property "$1" ExecStart | sed -n "s/.*argv\[\]=[^;]* $2[= ]\([^ ;]*\).*/\1/p" | tail -n 1
}

# Prints nothing if containerd reads its default file.
containerd_settings_file() { unit_option containerd --config | grep . || unit_option containerd -c; }

# unit_of_program NAME USUAL: prints the service that starts the program NAME, or else USUAL. Installers can give it any
# name, and a failed step can leave it stopped. A running service wins over an enabled one, and that over any other.
unit_of_program() (
  if [ "$(unit_property "$2" ActiveState)" = active ]; then echo "$2"; exit 0; fi
  for unit in "$2" $(systemctl list-units --all --plain --no-legend --type service | grep -o '^[^ ]*\.service'); do
    case $(unit_program "$unit" || :) in */"$1" | */data/*/bin/"$1"-*) ;; *) continue ;; esac
    case $(unit_property "$unit" Type):$(unit_property "$unit" ActiveState):$(unit_property "$unit" UnitFileState) in
    oneshot:*) ;;
    *:active:* | *:activating:*) echo "1 ${unit%.service}" ;;
    *:enabled) echo "2 ${unit%.service}" ;;
    *) echo "3 ${unit%.service}" ;;
    esac
  done | awk -v best="$2" 'NR == 1 || $1 < rank { rank = $1; best = $2 } END { print best }'
)

# read_containerd_settings [DUMP]: writes the configuration of containerd to $work/containerd.toml, and sets $hosts to its
# registry hosts folder. ctr ignores the older `registry.mirrors` settings, so this converts them to such a folder.
read_containerd_settings() {
  file=$(unit_option containerd --config)
  if [ $# = 1 ]; then cat "$1"; else containerd ${file:+--config "$file"} config dump 2>/dev/null; fi |
    tr "'" '"' >"${work:?}/containerd.toml"
  hosts=$(sed -n '/\.registry\]$/,/\]$/s/^ *config_path = "\([^":]*\).*/\1/p' "$work/containerd.toml" | head -n 1)
  # From 2.2.2 on, containerd sets this default only at its start, so the dump lacks it.
  if [ -z "$hosts" ] && grep -q '^version = [3-9]' "$work/containerd.toml"; then hosts=/etc/containerd/certs.d; fi
  mirrors=$(awk -F '"' '/^ *\[/ { registry = /\.registry\.mirrors\./ ? $0 : "" }
    registry != "" && /^ *endpoint = / {
      sub(/.*\.mirrors\."?/, "", registry); sub(/"?\]$/, "", registry)
      for (i = 2; i < NF; i += 2) print registry == "*" ? "_default" : registry, $i
    }' "$work/containerd.toml")
  [ -n "$mirrors" ] || return 0
  hosts=$work/hosts
  echo "$mirrors" | while read -r registry url; do
    mkdir -p "$hosts/$registry"
    case $url in *://*/?*) has_path=true ;; *) has_path=false ;; esac
    printf '[host."%s"]\noverride_path = %s\n' "$url" "$has_path" >>"$hosts/$registry/hosts.toml"
  done
}

# as_runtime COMMAND...: runs the command with the proxy variables of the container runtime, not those of the login.
as_runtime() (
  unset HTTP_PROXY HTTPS_PROXY NO_PROXY http_proxy https_proxy no_proxy
  while IFS= read -r setting; do
    if [ -n "$setting" ]; then export "${setting?}"; fi
  done <<SETTINGS
$(tr '\0' '\n' 2>/dev/null <"/proc/$runtime_process/environ" | grep -i -E '^(https?|no)_proxy=')
SETTINGS
  "$@"
)

# ask_registry IMAGE: fetches only the image's manifest. Sets $answer to `present`, `missing`, or `unsure` if only a
# pull can decide. A registry that timed out is not contacted again.
ask_registry() {
  answer=missing code=0
  [ "${1%%/*}" != "${silent_registry:-}" ] || return 0
  case $runtime in
  containerd) set -- "$1" ctr content fetch-object ${hosts:+--hosts-dir "$hosts"} "$1" ;;
  *) set -- "$1" skopeo inspect --raw "docker://$1" ;;
  esac
  registry=${1%%/*}
  shift
  as_runtime timeout 20 "$@" >/dev/null 2>"$work/error" || code=$?
  case $code in
  0) answer=present ;;
  124) silent_registry=$registry ;;
  127) answer=unsure ;;
  *) if is_refusal_without_credentials; then answer=unsure; fi ;;
  esac
}

# ctr and skopeo do not have the passwords and certificates that are in the runtime's own settings.
is_refusal_without_credentials() {
  grep -q -i -E 'unauthorized|forbidden|authoriz|authenticat|denied|x509|tls:' "$work/error" || return 1
  [ "$runtime" != containerd ] || grep -q -E '\.registry\.(configs|auths)\.' "$work/containerd.toml"
}
