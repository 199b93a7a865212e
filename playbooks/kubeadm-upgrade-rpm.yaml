# An alias of kubeadm-upgrade.yaml, which installs both .deb and .rpm files. See that playbook for the requirements.
name: kubeadm-upgrade-rpm
description: kubeadm, kubelet and kubectl to the target version, from .rpm files
include: [kubeadm-upgrade.yaml]
