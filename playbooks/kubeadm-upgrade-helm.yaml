# An example: kubeadm-upgrade, and a Helm release that is upgraded between two minors. Helm runs on your computer.
#
#   evenkeel plan upgrade --to 1.36.2 --playbook kubeadm-upgrade-helm --ssh --save plan.json --input BEFORE=1.36 \
#     --input RELEASE=cilium --input NAMESPACE=kube-system --input CHART=/srv/charts/cilium.tgz
#
# For several add-ons, write a playbook of your own: see docs/upgrading.md.
name: kubeadm-upgrade-helm
description: kubeadm-upgrade, plus a Helm release upgrade before a given minor version
include: [kubeadm-upgrade.yaml, library/helm.sh]

inputs:
  BEFORE:
    description: the Kubernetes minor version that requires the new release, for example 1.36
    required: true
  RELEASE:
    description: the name of the installed Helm release
    required: true
  NAMESPACE:
    description: the namespace of the release
    required: true
  CHART:
    description: local path of the new chart, as saved by `helm pull`
    required: true
  VALUES:
    description: local values file to merge with the release's values
  HELM_KUBECONFIG:
    description: a kubeconfig for Helm, if Evenkeel's lacks the permissions

stages:
  - roles: [firstControlPlane]
    preflight:
      - {name: Helm can upgrade the release, on: operator, run: check_helm_release}

once:
  - name: upgrade the Helm release if needed
    when: beforeFirstNode
    minors: each
    on: operator
    check: "! is_helm_release_due"
    run: upgrade_helm_release
    timeout: 25m
