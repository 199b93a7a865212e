#!/bin/bash
# run.sh CASE...: builds the machine if it is missing, starts an API server in a new network, and runs the cases there.
set -euo pipefail
here=$(dirname "$(readlink -f "$0")")
cache=${EVENKEEL_LAB_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/evenkeel}
"$here/../../../scripts/debian-packages.sh" qemu-system-x86 qemu-utils mmdebstrap apt-utils fdisk socat etcd-server:etcd \
  ovmf dosfstools mtools gcc make libelf1 openipmi:ipmi_sim ipmitool
# A change of the scripts that make the machine gives a new folder.
EVENKEEL_VM=$(readlink -m "$cache/kernel-$(cat "$here"/{vm,inside,modules}.sh | sha256sum | cut -c 1-8)")
EVENKEEL_PROGRAM=$(readlink -f "${EVENKEEL_PROGRAM:-$here/../../../.build/debug/evenkeel}")
PATH=$("$here/../kubernetes-programs.sh" 1.34.3):$PATH
net=evenkeel-kernel work=$EVENKEEL_VM/api
export EVENKEEL_VM EVENKEEL_PROGRAM KUBECONFIG=$work/kubeconfig PYTHONDONTWRITEBYTECODE=1
inside=(ip netns exec "$net")

ip netns add $net
trap '"$here/vm.sh" down; VM_NUMBER=2 "$here/vm.sh" down; jobs -p | xargs -r kill -KILL; ip netns del $net; rm -rf "$work"' EXIT
printf '%s\n' 'link set lo up' 'link add br0 address 02:78:00:00:00:01 up type bridge' 'addr add 10.78.0.1/24 dev br0' |
  ip -n $net -batch -
if [ ! -e "$EVENKEEL_VM/unpatched.qcow2" ]; then
  rm -rf "$EVENKEEL_VM"
  mkdir -p "$EVENKEEL_VM"
  echo "kernel lab: building the machine; the log is $EVENKEEL_VM/build.log"
  "$here/vm.sh" build >"$EVENKEEL_VM/build.log" 2>&1
fi

mkdir -p "$work"
openssl ecparam -name prime256v1 -genkey -noout -out "$work/key"
echo 'lab,admin,1,system:masters' >"$work/tokens"
cat >"$KUBECONFIG" <<YAML
{apiVersion: v1, kind: Config, current-context: lab, users: [{name: lab, user: {token: lab}}],
  clusters: [{name: lab, cluster: {server: "https://10.78.0.1:6443", certificate-authority: $work/apiserver.crt}}],
  contexts: [{name: lab, context: {cluster: lab, user: lab}}]}
YAML
"${inside[@]}" etcd --data-dir "$work/etcd" --unsafe-no-fsync >"$work/etcd.log" 2>&1 &
"${inside[@]}" kube-apiserver --etcd-servers http://127.0.0.1:2379 --advertise-address 10.78.0.1 --cert-dir "$work" \
  --token-auth-file "$work/tokens" --service-account-{key,signing-key}-file="$work/key" --service-account-issuer lab \
  --service-cluster-ip-range 10.96.0.0/12 --disable-admission-plugins ServiceAccount,TaintNodesByCondition \
  >"$work/api.log" 2>&1 &
for _ in $(seq 300); do "${inside[@]}" kubectl get --raw /readyz >/dev/null 2>&1 && break; sleep 1; done
"${inside[@]}" python3 -u "$here/kernel_cases.py" "$@"
