# shellcheck shell=sh disable=SC2154  # files.sh sets $work.
# evenkeel include=kubeadm-checks.sh
# The preflight of a kubeadm upgrade: static pods, certificates and rollback.

# The kubelet reads every file of the folder whose name does not begin with a dot, also a backup.
check_manifests() {
  pods=$(kubectl_as admin get pods --field-selector "spec.nodeName=$NODE" --output name 2>/dev/null) || :
  for name in kube-apiserver kube-controller-manager kube-scheduler etcd; do
    own=/etc/kubernetes/manifests/$name.yaml
    if [ ! -s "$own" ]; then
      if [ "$name" = etcd ] && ! grep -q '^  local:' "$work/cluster.yaml"; then continue; fi
      report_problem "$name/manifest" "$own is missing, and kubeadm needs it" "restore the static pod manifest"
      continue
    fi
    if ! echo "$pods" | grep -qxF "pod/$name-$NODE"; then
      report_problem "$name/manifest" "$own has no mirror pod, which kubeadm waits for" \
        "see \`journalctl --unit kubelet\`, and fix the file"
    fi
    for file in /etc/kubernetes/manifests/*; do
      if [ "$file" = "$own" ] || [ ! -f "$file" ]; then continue; fi
      if grep -q -E "name\"?: *\"?$name([\", ]|\$)" "$file" && grep -q -E "image\"?:.*/${name}[:@]" "$file"; then
        report_problem "$name/second-manifest" "$file also defines $name, and the kubelet may keep that old pod" \
          "move the file out of /etc/kubernetes/manifests"
      fi
    done
  done
}

# check_signing CA CERTIFICATE: lets kubeadm renew a copy, which fails if the CA's key is damaged or is another one.
# Without a key the CA is external, and kubeadm renews nothing.
check_signing() {
  [ -e "$pki/$1.key" ] && [ -e "$pki/$2.crt" ] || return 0
  mkdir -p "$work/pki/etcd"
  ln -s "$pki/$1.crt" "$work/pki/$1.crt"
  ln -s "$pki/$1.key" "$work/pki/$1.key"
  cp "$pki/$2.crt" "$work/pki/$2.crt"
  if ! "$kubeadm" certs renew "$(echo "$2" | tr / -)" --cert-dir "$work/pki" >/dev/null 2>"$work/error"; then
    report_problem certificate-authority "kubeadm cannot renew $2.crt with $1.key: $(last_error <"$work/error")" \
      "copy the correct files to $pki from another control-plane node or from a backup"
  fi
}

check_certificates() {
  pki=$(sed -n 's/^certificatesDir: //p' "$work/cluster.yaml")
  : "${pki:=/etc/kubernetes/pki}"
  if ! "$kubeadm" certs check-expiration --cert-dir "$pki" >"$work/certificates" 2>"$work/error"; then
    report_problem certificates "kubeadm cannot read the certificates: $(last_error <"$work/error")" \
      "repair the certificates until \`kubeadm certs check-expiration\` works"
    return 0
  fi
  # Only the node on which the cluster was made has super-admin.conf.
  awk '/^!MISSING!/ && $2 != "super-admin.conf" { print $2, "is missing" }
    /<invalid>/ { print $1, "has expired" }' "$work/certificates" | while read -r name state; do
    report_problem "certificate/$name" "the certificate $name $state" \
      "renew it with \`kubeadm certs renew\`, or create it with \`kubeadm init phase certs\`"
  done
  if awk '$NF == "yes" && $7 ~ /^([12]?[0-9]d|[0-9]+[hms])$/ { found = 1 } END { exit !found }' "$work/certificates"
  then
    report_warning certificate-authority "certificates expire within 30 days, and their CA key is not on this node" \
      "renew the certificates with your CA, because kubeadm cannot sign them"
  fi
  check_signing ca apiserver
  check_signing front-proxy-ca front-proxy-client
  check_signing etcd/ca etcd/server
  if [ -e "$pki/ca.key" ]; then
    check_writable "$pki"/apiserver* "$pki"/front-proxy-client.* /etc/kubernetes/admin.conf \
      /etc/kubernetes/controller-manager.conf /etc/kubernetes/scheduler.conf
    check_writable "$pki"/etcd/server.* "$pki"/etcd/peer.* "$pki"/etcd/healthcheck-client.*
  fi
}

# The upgrade applies settings that were added to kubeadm-config since the last upgrade. They may name a missing file.
check_new_settings() {
  awk '/^[a-z]/ { name = $1 == "apiServer:" ? "kube-apiserver" : $1 == "scheduler:" ? "kube-scheduler" : ""
      if ($1 == "controllerManager:") name = "kube-controller-manager" }
    /^  [a-z]/ { list = $1 }
    name == "" { next }
    list == "extraArgs:" && $2 == "name:" { flag = $3 }
    list == "extraArgs:" && $1 == "value:" && flag != "emulated-version" { print name, flag, $2 }
    list == "extraVolumes:" && $2 == "hostPath:" { path = $3 }
    list == "extraVolumes:" && /pathType: (File|Directory|Socket)$/ { print name, "volume", path }
  ' "$work/cluster.yaml" | while read -r name flag value; do
    manifest=/etc/kubernetes/manifests/$name.yaml
    if [ ! -e "$manifest" ] || grep -q -F -e "--$flag=" "$manifest"; then continue; fi
    case $flag:$value in
    volume:* | *-file:/* | *config:/*) is_path=yes ;;
    *) is_path=no ;;
    esac
    if [ "$is_path" = yes ] && [ ! -e "$value" ]; then
      report_problem "$name/$flag" "kubeadm-config gives $name the path $value, which the node does not have" \
        "create that path on the node, or remove the flag from the ConfigMap kubeadm-config"
    elif [ "$flag" != volume ] && ! echo "${tried_components:-}" | grep -q "$name"; then
      report_warning "$name/$flag" "kubeadm-config sets --$flag, which $name will not use until the upgrade" \
        "check that the new version supports this flag, because $name fails to start on an unknown flag"
    fi
  done
}

# Checks a trial or a rollback. The control plane does not start with a feature gate that its version does not know.
check_way_back() {
  manifests=/etc/kubernetes/manifests
  if [ "$UPGRADE_STEP" = trial ] && [ "$ALLOW_GATES" != yes ] &&
    grep -q -e --feature-gates -e --runtime-config "$manifests"/kube-*.yaml; then
    report_problem way-back/feature-gates "--feature-gates or --runtime-config is set, and an unknown value would stop the control plane" \
      "check that both versions support these values, then plan again with --input ALLOW_GATES=yes"
  fi
  if [ "$UPGRADE_STEP" = back ] &&
    ! grep -q -e --emulated-version= -e "image: .*:v${TARGET_VERSION#v}$" "$manifests/kube-apiserver.yaml"; then
    report_problem way-back/closed "rollback is not safe, because the API server no longer emulates the old version" \
      "finish the upgrade, or restore the etcd snapshot"
  fi
  if ! is_emulation_right && ! write_emulation 2>"$work/error"; then
    report_problem way-back/settings "--emulated-version cannot be changed" "$(as_one_line <"$work/error")"
  fi
}

check_control_plane_files() {
  view_packages
  check_writable /etc/kubernetes/manifests /etc/kubernetes/manifests/kube-*.yaml /etc/kubernetes/manifests/etcd.yaml
  # kubeadm copies the data of etcd to this folder before it replaces etcd.
  data=$(sed -n 's/.*- --data-dir=//p' /etc/kubernetes/manifests/etcd.yaml 2>/dev/null || :)
  if is_trial_or_rollback || [ ! -d "$data" ]; then mib=0; else mib=$(du -s -m "$data/" | cut -f 1); fi
  check_free_space /etc/kubernetes/tmp $((mib + 10))
  check_free_space /var/lib/evenkeel 1
  if ! has_kubectl; then
    report_problem kubectl/missing "kubectl does not run, but is needed before the new kubectl package is installed" \
      "install kubectl at the node's current version"
  fi
  { find_kubectl && cluster_settings >"$work/cluster.yaml"; } 2>/dev/null || return 0
  check_way_back
  check_manifests
  kubeadm=kubeadm
  "$kubeadm" version >/dev/null 2>&1 || unpack_kubeadm "$TARGET_VERSION" 2>/dev/null || return 0
  check_certificates
}
