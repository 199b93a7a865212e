# shellcheck shell=sh disable=SC2154,SC2034  # The variables are shared with images.sh and kubeadm-settings.sh.
# evenkeel include=images.sh,control-plane-checks.sh,kubeadm-settings.sh
# Starts the new programs of the control plane with the flags, files and mounts that kubeadm will give them. They have
# no network, so they reach neither etcd nor the cluster.

# Checks the files and new settings of the control plane, and asks the new programs whether they accept their flags.
try_control_plane() {
  tried_components=
  check_control_plane_files
  [ "$UPGRADE_STEP" != back ] && [ -s "$work/cluster.yaml" ] || return 0
  find_runtime
  # Other checks report why kubeadm cannot write the manifests.
  if write_next_manifests >/dev/null 2>&1; then
    findings=$(check_new_settings)
    for name in $(components_to_try); do
      printf '%s\n' "$findings" | grep -q "problem.$name/" || try_component "$name"
    done
  fi
  check_new_settings
}

write_next_manifests() {
  cd "$work" || return
  manifests=/etc/kubernetes/manifests version=v${TARGET_VERSION#v}
  unpack_kubeadm "$version" && settings_read_cluster && settings_render next "$PATCHES" cluster.json control-plane all
}

# Kubernetes tests its programs with the flags of kubeadm. The API server is tried anyway, because it reads most files.
components_to_try() {
  echo kube-apiserver
  if has_own_settings controllerManager; then echo kube-controller-manager; fi
  if has_own_settings scheduler; then echo kube-scheduler; fi
  if [ "$UPGRADE_STEP" != trial ] && has_own_settings etcd && settings_render next "$PATCHES" cluster.json etcd local &&
    [ -s next/etcd.yaml ]; then echo etcd; fi
}

# has_own_settings KEY: KEY is a component's key in kubeadm-config.
has_own_settings() { [ -n "$PATCHES" ] || sed -n "/^$1:\$/,/^[a-z]/p" cluster.yaml | grep -q '^  *\(extra\|image\)'; }

# describe_static_pod FILE: prints lines `image NAME`, `word ARGUMENT`, `variable NAME=VALUE`, and
# `mount NAME|READ-ONLY|PATH|TYPE|HOST-PATH`.
# shellcheck disable=SC2016  # kubectl fills in the template.
describe_static_pod() {
  KUBECONFIG=/dev/null "$kubectl" patch --local --filename "$1" --type merge --patch '{}' --output 'go-template=
{{$pod := .}}{{range .spec.containers}}{{if eq .name $pod.metadata.name}}image {{.image}}
{{range .env}}{{if .value}}variable {{.name}}={{.value}}{{end}}
{{end}}{{range .command}}word {{.}}
{{end}}{{range .args}}word {{.}}
{{end}}{{range $mount := .volumeMounts}}{{range $pod.spec.volumes}}{{if eq .name $mount.name -}}
mount {{.name}}|{{$mount.readOnly}}|{{$mount.mountPath}}|{{with .hostPath -}}
{{.type}}|{{.path}}{{with $mount.subPath}}/{{.}}{{end}}{{end}}
{{end}}{{end}}{{end}}{{end}}{{end}}'
}

try_component() {
  describe_static_pod "next/$1.yaml" | sed '/^word --emulated-version=/d' >pod
  image=$(sed -n 's/^image //p' pod)
  [ -n "$image" ] || return 0
  if [ "$UPGRADE_STEP" = trial ]; then echo "word --emulated-version=1.$(minor_of "$FROM_VERSION")" >>pod; fi
  if [ "$runtime" != containerd ] || ! has_program ctr; then
    report_untried_component "$1" "the test requires containerd and ctr"
  elif grep -q '^word .*[$](' pod; then
    report_untried_component "$1" "its flags use variables that only the kubelet expands"
  elif ! borrow_image "$image" >/dev/null 2>&1; then
    report_untried_component "$1" "$image is not on the node, and ctr cannot pull it"
  elif ! start_isolated_component >output 2>&1; then
    report_untried_component "$1" "$(last_error <output | grep . || echo 'it did not start within a minute')"
  else
    tried_components="$tried_components $1"
    judge_component "$1"
  fi
}

report_untried_component() {
  report_warning "$1/not-tried" "the new $1 was not tested: $2" "compare the component's flags with the release notes"
}

# The programs log these words when they have read all their settings and files, and next need the network.
component_started='Using reconciler|Serving securely|starting an etcd server'

judge_component() {
  if grep -Eq "$component_started" output; then return 0; fi
  error=$({ grep -m 1 -E '^(Error:|flag provided|invalid value)' output || cat output; } |
    sed 's/^Error: //; s/^{.*"err\(or\)\{0,1\}":"\(\([^"\\]\|\\.\)*\)".*/\2/' | last_error)
  # Some builds wait for etcd before they log those words.
  if [ "$error" = 'context deadline exceeded' ] && grep -q 'network is unreachable' output; then
    report_untried_component "$1" "it blocked on the network during startup"
    return 0
  fi
  if start_isolated_component >output 2>&1 && grep -Eq "$component_started" output; then
    report_second_start "$1" "$error"
    return 0
  fi
  case $error in
  *'network is unreachable'* | *'dial '*) report_untried_component "$1" "$error" ;;
  *)
    report_problem "$1/start" "the new $1 would not start: $error" \
      "fix the file named in the error, or the component's extraArgs and extraVolumes in the ConfigMap kubeadm-config"
    ;;
  esac
}

# borrow_image IMAGE: sets $namespace to a namespace of containerd that has the image. A check must leave the node as
# it was, so a missing image goes into a namespace of its own, which is removed at the end.
borrow_image() {
  namespace=k8s.io
  if has_image "$1"; then return 0; fi
  namespace=evenkeel-${work##*.}
  if [ ! -d "$work/archives" ]; then
    read_containerd_settings
    read_archives
    at_exit "remove_image_namespace $namespace >/dev/null 2>&1 || :"
  fi
  if ctr --namespace "$namespace" images list --quiet | grep -qxF "$1"; then return 0; fi
  archive=$(cd "$work/archives" && grep -rlF "\"$1\"" . | cut -d / -f 2 | head -n 1)
  if [ -z "$archive" ]; then
    ask_registry "$1"
    [ "$answer" = present ] &&
      as_runtime timeout 180 ctr --namespace "$namespace" content fetch ${hosts:+--hosts-dir "$hosts"} "$1"
  else
    { cat "$packages/images/$archive" || tar --extract --gzip --to-stdout --wildcards --file "$bundle" "*images/$archive"; } |
      ctr --namespace "$namespace" images import --no-unpack -
  fi
}

remove_image_namespace() {
  ctr --namespace "$1" images list --quiet | xargs -r ctr --namespace "$1" images remove --sync
  ctr namespaces remove "$1"
}

# Runs the container that the file `pod` describes. Of a writable volume it gets a copy of the small files, and of the
# data of etcd nothing. Fails if the trial cannot be set up, or does not end.
# shellcheck disable=SC2016  # The inner shell expands its arguments.
start_isolated_component() (
  root=$(mktemp -d "$work/XXXXXX") || exit
  at_exit "ctr --namespace $namespace images unmount --rm $root >/dev/null 2>&1 || :"
  unshare --mount --net --ipc --pid --fork timeout 60 sh -ec 'root=$0 started=$3
    mount --make-rprivate /
    ctr --namespace "$1" images mount --rw "$2" "$root" >/dev/null
    mkdir -p "$root/proc" "$root/dev"
    mount -t proc proc "$root/proc"
    cp -a /dev/null /dev/urandom /dev/std* "$root/dev"
    for file in "$root"/proc/sys/net/ipv?/ip_nonlocal_bind; do echo 1 >"$file"; done
    sed -n "s/^mount //p" pod | sort -t "|" -k 3,3 >mounts
    while IFS="|" read -r name is_read_only path type source; do
      path=$(realpath -m "$root$path")
      case $path in "$root"/*) ;; *) echo "the path of the volume $name is a symlink" && exit 1 ;; esac
      case $type in Directory*) [ ! -f "$source" ] ;; File*) [ ! -d "$source" ] ;; esac ||
        { echo "Error: $source is not of type $type, as the volume $name requires" && exit; }
      if [ "$type" = FileOrCreate ] && [ ! -e "$source" ]; then source=/dev/null; fi
      if [ -f "$source" ] || [ "$source" = /dev/null ]; then
        [ -e "$path" ] || install -D /dev/null "$path"
        head -c 1048576 "$source" >"$root-$name" && mount --bind "$root-$name" "$path"
      else
        mkdir -p "$path"
        if [ "$name" = etcd-data ] || [ ! -d "$source" ]; then
          mount -t tmpfs tmpfs "$path"
        elif [ "$is_read_only" = true ]; then
          mount --bind "$source" "$path"
        else
          mount -t tmpfs tmpfs "$path"
          (cd "$source" && find . -xdev -maxdepth 4 ! -type d -size -2048 -exec cp -P --parents -t "$path" {} +)
        fi
      fi
      [ "$is_read_only" != true ] || mount -o remount,bind,ro "$path"
    done <mounts
    set -- "$(command -v chroot)" "$root"
    while read -r kind text; do
      case $kind in word) set -- "$@" "$text" ;; variable) export "$text" ;; esac
    done <pod
    { PATH=/usr/local/bin:/usr/bin:/bin "$@" 2>&1 & } | sed -E "/$started/q"
  ' "$root" "$namespace" "$image" "$component_started" </dev/null
)
