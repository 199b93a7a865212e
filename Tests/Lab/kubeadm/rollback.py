"""The case about a trial of the next minor, and its rollback."""

import re

from checks import expect, expect_equal, expect_versions
from cluster import Cluster
from constants import ETCD_WAIVER, KUBELET_FLAGS, NEW, OLD
from evenkeel import RIGHTS, Evenkeel


def rollback(cluster: Cluster, evenkeel: Evenkeel) -> str:
    def kubelet_flags() -> str:
        return cluster.ssh("cp-1", f"cat {KUBELET_FLAGS}")

    def expect_holds() -> None:
        expect_equal("holds", cluster.ssh("cp-1", "apt-mark showhold").split(), ["kubeadm", "kubelet"])

    cluster.ssh("cp-1", "apt-mark unhold kubectl")
    flags = kubelet_flags()
    evenkeel.plan("upgrade", "--to", NEW, "--trial", playbook="kubeadm-upgrade")
    evenkeel.succeed("run", "plan.json")
    expect_versions(cluster, control_plane=NEW, kubelets=OLD, emulated="1.33")
    expect_holds()

    output = evenkeel.succeed("run", "--rollback")
    expect("pod creation still works" in output, "the rollback did not try the pods of the workloads")
    expect_versions(cluster, control_plane=OLD, kubelets=OLD)
    expect_equal("the kubelet's flags", kubelet_flags(), flags)
    expect_holds()

    # Simulate an earlier playbook, whose rollback left --emulated-version in kubeadm-config.
    settings = cluster.kubectl("get", "configmap", "kubeadm-config", "--namespace", "kube-system", "--output", "yaml")
    left = re.sub(r"(?m)^( +)extraArgs:$", '\\g<0>\n\\1- name: emulated-version\n\\1  value: "1.33"', settings)
    expect_equal("flags that the case has added", left.count("emulated-version"), 3)
    cluster.kubectl("replace", "--filename", "-", stdin=left)
    cluster.grant([RIGHTS])
    evenkeel.plan("upgrade", "--to", NEW, *ETCD_WAIVER, playbook="kubeadm-upgrade")
    evenkeel.run()
    expect_versions(cluster, control_plane=NEW, kubelets=NEW)
    expect_equal("holds", cluster.ssh("cp-1", "apt-mark showhold").split(), ["kubeadm", "kubectl", "kubelet"])
    return f"{OLD}, trial, {OLD} again, then {NEW} without emulation"
