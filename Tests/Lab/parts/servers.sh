# Starts etcd and the Kubernetes control plane on loopback addresses. Source this file.
# shellcheck shell=bash disable=SC2154 # control-plane.sh sets the variables.

# The audit log gets all requests of the token users, and all pod deletions. The control plane itself uses certificates.
write_audit_policy() {
    cat >"$lab/audit.yaml" <<POLICY
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
rules:
- level: Metadata
  users: [lab-token, lab-peer]
- level: Metadata
  verbs: [delete]
  resources: [{group: "", resources: [pods]}]
- level: None
POLICY
}

# Prints the address of a node's etcd member. A single member listens on 127.0.0.1, as on a real node.
member_address() { if [ "$members" = 1 ]; then echo 127.0.0.1; else loopback_address "$1"; fi; }

start_etcd() {
    local number address all=
    for number in $(seq "$members"); do all+=,$(node_name "$number")=http://$(member_address "$number"):2380; done
    for number in $(seq "$members"); do
        address=http://$(member_address "$number")
        start_server "etcd-$number" etcd --data-dir "$lab/etcd/$number" --name "$(node_name "$number")" --logger zap \
            --listen-client-urls "$address:2379" --advertise-client-urls "$address:2379" \
            --listen-peer-urls "$address:2380" --initial-advertise-peer-urls "$address:2380" --initial-cluster "${all#,}"
    done
}

start_control_plane() {
    local number endpoints='' insecure_port=() taint_eviction=()
    start_etcd
    for number in $(seq "$members"); do endpoints+=,http://$(member_address "$number"):2379; done
    write_audit_policy
    start_server kube-apiserver "$programs/kube-apiserver" --etcd-servers "${endpoints#,}" \
        --bind-address 127.0.0.1 --advertise-address 127.0.0.1 --secure-port "${server##*:}" \
        --etcd-compaction-interval 15s --endpoint-reconciler-type none --service-cluster-ip-range 10.0.0.0/24 \
        --tls-cert-file "$lab/pki/apiserver.crt" --tls-private-key-file "$lab/pki/apiserver.key" \
        --client-ca-file "$lab/pki/ca.crt" --token-auth-file "$lab/pki/tokens.csv" --authorization-mode RBAC \
        --service-account-issuer https://kubernetes.default.svc --service-account-key-file "$lab/pki/accounts.key" \
        --service-account-signing-key-file "$lab/pki/accounts.key" \
        --audit-policy-file "$lab/audit.yaml" --audit-log-path "$lab/logs/audit.log"
    wait_until 120 "the API server" api GET /readyz
    log "the API server answers"
    api GET /apis/policy | jq --raw-output .preferredVersion.groupVersion >"$lab/policy"

    # Before 1.23 the controller manager and the scheduler also served without TLS, unless told not to.
    [ "$minor" -ge 23 ] || insecure_port=(--port=0)
    # Before 1.29 this controller was a part of `nodelifecycle`.
    [ "$minor" -lt 29 ] || taint_eviction=(--controllers taint-eviction-controller)
    # The high API rate limits keep the controllers from throttling, which would delay replacement pods. The node grace
    # period is two minutes, because a busy machine delays heartbeats.
    local client=(--kubeconfig "$lab/kubeconfig-admin" --kube-api-qps 200 --kube-api-burst 400)
    start_server kube-controller-manager "$programs/kube-controller-manager" "${client[@]}" --leader-elect=false \
        --bind-address 127.0.0.1 "${insecure_port[@]}" --cert-dir "$lab/pki/controllers" \
        --node-monitor-grace-period 120s \
        --controllers deployment,replicaset,replicationcontroller,statefulset,daemonset,job,disruption,nodelifecycle,namespace \
        --controllers serviceaccount,serviceaccount-token,garbagecollector,podgc,ttl,endpoint \
        --controllers persistentvolume-binder,pvc-protection,pv-protection "${taint_eviction[@]}" \
        --root-ca-file "$lab/pki/ca.crt" --service-account-private-key-file "$lab/pki/accounts.key"
    start_server kube-scheduler "$programs/kube-scheduler" "${client[@]}" --leader-elect=false \
        --bind-address 127.0.0.1 "${insecure_port[@]}" --cert-dir "$lab/pki/scheduler"
}
