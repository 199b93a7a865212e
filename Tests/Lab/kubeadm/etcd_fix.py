"""The case about an etcd that is too old for Kubernetes 1.34."""

from checks import expect, expect_equal
from cluster import Cluster, wait_until
from constants import NEW
from evenkeel import Evenkeel


def etcd_fix(cluster: Cluster, evenkeel: Evenkeel) -> str:
    """doctor and plan agree on the old etcd, and the command that plan prints removes the obstacle."""

    def has_new_etcd() -> bool:
        query = ("get", "pod", "etcd-cp-1", "-n", "kube-system", "-o", "jsonpath={.spec.containers[0].image}")
        return cluster.attempt("kubectl", "--request-timeout=3s", *query).stdout.endswith(":3.5.26-0")

    # The old etcd blocks no patch, so it counts only for an upgrade.
    evenkeel.succeed("doctor")
    expect_equal("exit code of doctor --upgrade", evenkeel.attempt("doctor", "--upgrade")[0], 1)
    code, output = evenkeel.attempt("plan", "upgrade", "--to", NEW)
    expect_equal("exit code of plan", code, 3)
    commands = {line.strip() for line in output.splitlines() if line.strip().startswith("sudo ")}
    expect(len(commands) == 1, f"the plan must print one command, and has printed: {commands}")
    cluster.ssh("cp-1", commands.pop())
    wait_until("etcd has the new image", has_new_etcd, 300)
    cluster.wait_until_healthy()
    evenkeel.succeed("doctor", "--upgrade")
    evenkeel.plan("upgrade", "--to", NEW, playbook="kubeadm-upgrade")
    return "after the printed command, doctor and plan accept the cluster without a waiver"
