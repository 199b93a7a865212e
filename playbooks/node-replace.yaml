# Lets a kubeadm node leave its cluster, and join it again under the same name.
#
#   evenkeel plan maintenance --selector kubernetes.io/hostname=worker-7 --playbook node-replace \
#     --input ENDPOINT=10.0.0.10:6443 --input CA_HASH=sha256:... --save plan.json
#   evenkeel run plan.json --input-file secrets.txt
#
# Use it if the state of a node is damaged, or if you have reinstalled its machine. The Node object must still be there:
# it keeps the labels, taints and annotations. If it was deleted, join by hand, then run
# `evenkeel copy-node-metadata NODE`. To remove a node for good, use `evenkeel plan replace NODE`.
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
description: remove a node from its cluster and rejoin it

requires:
  purpose: maintenance
  distributions: [kubeadm]
  programs: [systemctl, kubeadm, kubelet]

include: [library/kubeadm-join.sh]

inputs:
  ENDPOINT:
    description: API server address and port, for example 10.0.0.10:6443
    required: true
  TOKEN:
    description: the bootstrap token
    required: true
    secret: true
  CA_HASH:
    description: hash of the cluster CA certificate, for example sha256:...
    required: true
  CERTIFICATE_KEY:
    description: the certificate key; control-plane nodes only
    secret: true
  API:
    description: kubeadm config API version; v1beta3 before Kubernetes 1.31
    default: v1beta4

stages:
  - roles: [firstControlPlane, controlPlane, worker]
    preflight:
      - {name: the machine can join, run: check_machine_can_join}
      - {name: the cluster answers at ENDPOINT, run: check_endpoint}
    prepare:
      - {name: the kubelet's flags can be kept, check: has_joined, run: keep_join_settings}
      - {name: the secrets are valid, check: has_joined, run: try_secrets}
    steps:
      # The files may have changed since the preparation.
      - {name: save the join configuration, check: has_joined, run: keep_join_settings}

  # etcd needs a quorum without this member. With three members, the other two must be healthy.
  - roles: [firstControlPlane, controlPlane]
    steps:
      - name: leave etcd
        check: has_joined || test ! -e /etc/kubernetes/manifests/etcd.yaml
        run: |
          is_api_ready
          kubeadm reset phase remove-etcd-member
        timeout: 10m

  - roles: [firstControlPlane, controlPlane, worker]
    steps:
      - name: reset
        check: has_joined || is_reset
        run: reset_node
        timeout: 10m
      - name: wait until the old Node is NotReady
        check: has_joined
        run: wait_until_not_ready
        timeout: 10m
      - name: join
        check: has_joined
        run: join_node
        verify: wait_until_stable kubelet
        undo: rm -f /var/lib/evenkeel/join.yaml
        timeout: 15m
        retries: 6

  - roles: [firstControlPlane, controlPlane]
    steps:
      - name: wait for etcd promotion
        run: wait_for_etcd_vote
        timeout: 15m
