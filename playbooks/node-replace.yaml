# Lets a kubeadm node leave its cluster, and join it again under the same name.
#
#   evenkeel plan maintenance --selector kubernetes.io/hostname=worker-7 --playbook playbooks/node-replace.yaml \
#     --input ENDPOINT=10.0.0.10:6443 --input CA_HASH=sha256:... --save plan.json
#   evenkeel run plan.json --input-file secrets.txt
#
# Use it if the state of a node is damaged, or if you have reinstalled its machine. The Node object must still be there:
# it keeps the labels, taints and annotations. If it was deleted, join by hand, then run `evenkeel copy-node-metadata NODE`. To
# remove a node for good, use `evenkeel plan replace NODE`.
#
# Before you start, get these values on a control-plane node:
# - TOKEN and CA_HASH: `kubeadm token create --print-join-command`. The token is valid for a day. CA_HASH is the value
#   of --discovery-token-ca-cert-hash.
# - CERTIFICATE_KEY, only to replace a control-plane node: `kubeadm init phase upload-certs --upload-certs`. It is valid
#   for two hours.
#
# On a control-plane node, its etcd member leaves first. The new member must catch up before the node returns to
# service. If the old machine is dead, remove its member before you start, or etcd refuses the new one:
#
#   evenkeel drain cp-2 --powered-off cp-2 --remove-etcd-member
#
# The node keeps the kubelet's flags in kubeadm-flags.env, its CRI socket, and the address and port of its API server.
# A reinstalled machine has lost them, and joins with the defaults of kubeadm. kubeadm writes the kubelet's config.yaml
# and the static pods from the cluster's ConfigMaps: the run names the settings that the node had beyond those.
#
# You can run it again after an interruption. A node that has joined in this run is left alone.
name: node-replace
description: a node leaves its cluster and joins it again

inputs:
  ENDPOINT:
    description: the API's address and port, for example 10.0.0.10:6443
    required: true
  TOKEN:
    description: the bootstrap token
    required: true
    secret: true
  CA_HASH:
    description: the hash of the cluster's certificate authority, for example sha256:...
    required: true
  CERTIFICATE_KEY:
    description: only for control-plane nodes, the key for their certificates
    secret: true
  API:
    description: the version of kubeadm's settings; v1beta3 before Kubernetes 1.31
    default: v1beta4

stages:
  - roles: [firstControlPlane, controlPlane, worker]
    prepare:
      # The reset deletes what the node joined with. The folder `joined-with` keeps it until the node has joined again,
      # also from one run to the next.
      - name: the kubelet's flags can be kept
        check: &joined |
          test -e "/var/lib/evenkeel/joined-$RUN_ID"
        run: &keep |
          kept=/var/lib/evenkeel/joined-with flags=/var/lib/kubelet/kubeadm-flags.env
          mkdir -p -m 700 "$kept"
          keep() { cat >"$kept/$1.part" && mv "$kept/$1.part" "$kept/$1"; }
          refuse() {
            echo "kubeadm cannot write this part of $flags again, so it would be lost: $1" >&2
            echo "move it to KUBELET_EXTRA_ARGS in /etc/default/kubelet or /etc/sysconfig/kubelet" >&2
            exit 1
          }
          if [ -e "$flags" ]; then
            if other=$(grep -v -e '^KUBELET_KUBEADM_ARGS=' -e '^ *#' -e '^ *$' "$flags"); then refuse "$other"; fi
            set -f
            set -- $(sed -n 's/^KUBELET_KUBEADM_ARGS=//p' "$flags" | tail -n 1 | sed 's/^"\(.*\)" *$/\1/')
            set +f
            pairs=
            while [ $# -gt 0 ]; do
              case $1 in
              --?*=*) pair=$1 ;;
              --?*) case ${2:--} in -*) pair=$1=true ;; *) pair=$1=$2; shift ;; esac ;;
              *) refuse "$1" ;;
              esac
              case $pair in
              *[\"\'\\]*) refuse "$pair" ;;
              --container-runtime-endpoint=*) ;;
              *) pairs="$pairs $pair" ;;
              esac
              shift
            done
            echo "$pairs" | keep flags
            socket=$(cd /var/lib/kubelet && cat kubeadm-flags.env instance-config.yaml config.yaml 2>/dev/null |
              sed -n -e 's/.*--container-runtime-endpoint[= ]\([^ "]*\).*/\1/p' \
                -e 's/^containerRuntimeEndpoint: *"*\([^"][^"]*\)"*$/\1/p' | grep / | head -n 1)
            echo "$socket" | keep socket
          fi
          for file in /etc/kubernetes/pki/ca.crt /var/lib/kubelet/config.yaml /etc/kubernetes/manifests/kube-*.yaml; do
            if [ -e "$file" ]; then keep "${file##*/}" <"$file"; fi
          done

    steps:
      # Check everything before anything changes.
      - name: the machine is ready to join
        run: |
          command -v kubeadm >/dev/null || { echo "kubeadm is not installed" >&2; exit 1; }
          command -v kubelet >/dev/null || { echo "the kubelet is not installed" >&2; exit 1; }
          systemctl is-active --quiet containerd || systemctl is-active --quiet crio ||
            { echo "neither containerd nor CRI-O runs" >&2; exit 1; }
          if [ "$ROLE" != worker ] && [ -z "$CERTIFICATE_KEY" ]; then
            echo "CERTIFICATE_KEY is needed for a control-plane node" >&2
            exit 1
          fi
          if [ "$ROLE" != worker ] && ! command -v curl >/dev/null; then
            echo "curl is not installed, and etcd is asked with it" >&2
            exit 1
          fi

      # The files may have changed since the preparation.
      - name: keep what the node joined with
        check: *joined
        run: *keep

  # etcd needs a majority without this member. With three members, the other two must be healthy.
  - roles: [firstControlPlane, controlPlane]
    steps:
      - name: leave etcd
        check: |
          test -e "/var/lib/evenkeel/joined-$RUN_ID" || test ! -e /etc/kubernetes/manifests/etcd.yaml
        run: |
          kubectl --kubeconfig /etc/kubernetes/admin.conf get --raw /readyz >/dev/null
          kubeadm reset phase remove-etcd-member
        timeout: 10m

  - roles: [firstControlPlane, controlPlane, worker]
    steps:
      - name: reset
        check: |
          test -e "/var/lib/evenkeel/joined-$RUN_ID" || {
            test ! -e /etc/kubernetes/kubelet.conf &&
              test ! -e /etc/kubernetes/bootstrap-kubelet.conf &&
              test ! -e /etc/kubernetes/manifests/kube-apiserver.yaml
          }
        run: |
          socket=$(cat /var/lib/evenkeel/joined-with/socket 2>/dev/null || :)
          kubeadm reset --force ${socket:+--cri-socket "$socket"}
        timeout: 10m

      # kubeadm refuses to join while the old Node is Ready. It stays Ready for the node-monitor-grace-period of the
      # controller manager, by default 50 seconds. A bootstrap token may read Nodes.
      - name: wait until the old Node is NotReady
        check: |
          test -e "/var/lib/evenkeel/joined-$RUN_ID"
        run: |
          umask 077
          config=/var/lib/evenkeel/joined-with/kubeconfig
          trap 'rm -f "$config"' EXIT
          {
            echo "clusters: [{name: it, cluster: {server: \"https://$ENDPOINT\", certificate-authority: ca.crt}}]"
            echo "users: [{name: it, user: {token: \"$TOKEN\"}}]"
            echo "contexts: [{name: it, context: {cluster: it, user: it}}]"
            echo "current-context: it"
          } >"$config"
          end=$(($(date +%s) + 540))
          while ready=$(kubectl --kubeconfig "$config" --request-timeout 10s get node "$NODE" --ignore-not-found \
            --output 'jsonpath={.status.conditions[?(@.type=="Ready")].status}'); do
            [ "$ready" = True ] || exit 0
            if [ "$(date +%s)" -ge "$end" ]; then
              echo "the Node $NODE stays Ready without its kubelet: does another machine have this name?" >&2
              exit 1
            fi
            sleep 2
          done
          echo "evenkeel-notice: kubectl cannot read the old Node from $NODE; the join is retried while it is Ready"
        undo: |
          rm -f /var/lib/evenkeel/joined-with/kubeconfig
        timeout: 10m

      # The secrets are in a file that only root can read, not in arguments.
      - name: join
        check: |
          test -e "/var/lib/evenkeel/joined-$RUN_ID"
        run: |
          kept=/var/lib/evenkeel/joined-with
          socket=$(cat /var/lib/evenkeel/joined-with/socket 2>/dev/null || :)
          if [ -e /etc/kubernetes/kubelet.conf ] || [ -e /etc/kubernetes/bootstrap-kubelet.conf ] ||
            [ -e /etc/kubernetes/manifests/kube-apiserver.yaml ]; then
            kubeadm reset --force ${socket:+--cri-socket "$socket"}
          fi
          endpoint=$(cat "$kept/kube-apiserver.yaml" 2>/dev/null |
            sed -n 's/.*advertise-address.endpoint: //p' | tr -d "[]\"'")
          umask 077
          {
            echo "apiVersion: kubeadm.k8s.io/$API"
            echo "kind: JoinConfiguration"
            echo "nodeRegistration:"
            echo "  name: \"$NODE\""
            if [ -n "$socket" ]; then echo "  criSocket: \"$socket\""; fi
            echo "  kubeletExtraArgs:"
            case $API in v1beta3) entry='    \1: "\2"' ;; *) entry='  - {name: \1, value: "\2"}' ;; esac
            if [ -e "$kept/flags" ]; then tr ' ' '\n' <"$kept/flags" | sed -n "s/^--\([^=]*\)=\(.*\)/$entry/p"; fi
            echo "discovery:"
            echo "  bootstrapToken: {apiServerEndpoint: \"$ENDPOINT\", token: \"$TOKEN\", caCertHashes: [\"$CA_HASH\"]}"
            if [ "$ROLE" != worker ]; then
              echo "controlPlane:"
              echo "  certificateKey: \"$CERTIFICATE_KEY\""
              if [ -n "$endpoint" ]; then
                echo "  localAPIEndpoint: {advertiseAddress: \"${endpoint%:*}\", bindPort: ${endpoint##*:}}"
              fi
            fi
          } >/var/lib/evenkeel/join.yaml
          kubeadm join --config /var/lib/evenkeel/join.yaml
          rm -f /var/lib/evenkeel/join.yaml
          touch "/var/lib/evenkeel/joined-$RUN_ID"
          if [ ! -e "$kept/flags" ]; then
            echo "evenkeel-notice: $NODE had no kubeadm-flags.env, so its kubelet has the default flags of kubeadm"
          fi
          if [ "$ROLE" != worker ] && [ -z "$endpoint" ]; then
            echo "evenkeel-notice: the API server of $NODE has the default address and port: its old ones are not known"
          fi
          before=/var/lib/evenkeel/before-$RUN_ID
          for file in /var/lib/kubelet/config.yaml /etc/kubernetes/manifests/kube-*.yaml; do
            [ -e "$file" ] && [ -e "$kept/${file##*/}" ] || continue
            lost=$(grep -v -x -F -f "$file" "$kept/${file##*/}" | sed 's/^ *\(- \)*//; s/[:=].*//' | sort -u |
              paste -s -d ' ')
            [ -n "$lost" ] || continue
            mkdir -p "$before"
            mv "$kept/${file##*/}" "$before"
            echo "evenkeel-notice: $file no longer has the node's own values of: $lost. The old file is in $before"
          done
          rm -r "$kept"
        verify: |
          for attempt in 1 2 3 4 5 6 7 8 9 10 11 12; do
            if systemctl is-active --quiet kubelet; then exit 0; fi
            sleep 5
          done
          exit 1
        undo: |
          rm -f /var/lib/evenkeel/join.yaml
        timeout: 15m
        retries: 6

  # A new member is first a learner, without a vote. It must catch up and be promoted, and kubeadm may have done this.
  # A learner cannot promote itself, so this asks the other members. They refuse until it has caught up.
  - roles: [firstControlPlane, controlPlane]
    steps:
      - name: etcd counts on this node
        run: |
          manifest=/etc/kubernetes/manifests/etcd.yaml
          test -e "$manifest" || exit 0
          own=https://127.0.0.1:2379
          etcd() {
            pki=/etc/kubernetes/pki/etcd
            curl --silent --show-error --max-time 10 --cacert "$pki/ca.crt" --cert "$pki/healthcheck-client.crt" \
              --key "$pki/healthcheck-client.key" --data "$3" "$1/v3/$2" 2>&1 || :
          }
          for attempt in $(seq 1 240); do
            answer=$(etcd "$own" kv/range '{"key":"AA==","limit":"1"}')
            case $answer in
            *'"header"'*) exit 0 ;;
            *learner*)
              id=$(etcd "$own" maintenance/status '{}' | sed -n 's/.*"member_id": *"\([0-9]*\)".*/\1/p')
              for peer in $(grep -o 'https*://[^,"]*:2380' "$manifest" | sort -u); do
                answer=$(etcd "${peer%:2380}:2379" cluster/member/promote "{\"ID\":\"$id\"}")
                case $answer in *'"header"'*) break ;; esac
              done ;;
            esac
            sleep 2
          done
          echo "etcd does not count on this node yet: $answer" >&2
          exit 1
        timeout: 15m
