# Upgrades Kubernetes on Talos, node by node. Every step calls talosctl on your computer, so no SSH is needed.
#
#   evenkeel plan upgrade --to 1.35.2 --playbook talos-upgrade --save plan.json
#   evenkeel run plan.json
#
# talosctl needs the role os:admin. The images come from the registries that the nodes use now. The playbook talos-patch
# upgrades Talos itself.
#
# You can run it again after an interruption. Finished steps are skipped, or do no harm the second time.
name: talos-upgrade
description: upgrade Kubernetes on Talos to the target version, with talosctl
# The version is the tag of the images: use --to 1.35.2, not --to 1.35.
needsPatch: true

requires:
  purpose: upgrade
  distributions: [talos]
  programs: [talosctl]

include: [library/talos-kubernetes.sh]

inputs:
  TALOS_CONFIG:
    description: absolute path of the talosctl config file, if not the default
  TALOS_CONTEXT:
    description: the context in that file, if not the current one
  SNAPSHOT_DIR:
    description: absolute local directory for etcd snapshots, or `none`; empty means ~/evenkeel-snapshots

preflight:
  - name: Talos accepts the version
    on: operator
    run: |
      check_talos_node || exit 0
      check_talos_kubernetes
      check_talos_etcd
      check_talos_snapshot

prepare:
  - name: pull images
    on: operator
    run: pull_talos_images
    timeout: 30m
    retries: 2

once:
  - name: take an etcd snapshot
    when: beforeFirstNode
    minors: each
    on: operator
    run: take_talos_snapshot; keep_last_talos_snapshots
    timeout: 20m
    retries: 2
  - name: upgrade kube-proxy and the other manifests
    when: afterControlPlane
    minors: each
    on: operator
    run: upgrade_talos_manifests
    timeout: 20m
    retries: 2

stages:
  - roles: [firstControlPlane]
    prepare:
      - name: dry-run the upgrade
        on: operator
        run: rehearse_talos_upgrade
        timeout: 10m

  - roles: [firstControlPlane, controlPlane]
    steps:
      - name: upgrade the API server
        on: operator
        check: test -z "$(talos_unready_reason kube-apiserver)"
        run: wait_for_talos_etcd; upgrade_talos_component kube-apiserver
        timeout: 20m
      - name: upgrade the controller manager
        on: operator
        check: test -z "$(talos_unready_reason kube-controller-manager)"
        run: upgrade_talos_component kube-controller-manager
        timeout: 15m
      - name: upgrade the scheduler
        on: operator
        check: test -z "$(talos_unready_reason kube-scheduler)"
        run: upgrade_talos_component kube-scheduler
        timeout: 15m

  - roles: [firstControlPlane, controlPlane, worker]
    steps:
      - name: upgrade the kubelet
        on: operator
        check: test -z "$(talos_unready_reason kubelet)"
        run: upgrade_talos_component kubelet
        timeout: 15m
