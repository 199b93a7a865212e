"""The case `one-node`: an upgrade of a cluster whose only node has workloads with PDBs."""

from checks import expect, expect_equal, expect_versions
from cluster import HERE, Cluster
from evenkeel import Evenkeel


def one_node(waiver: tuple[str, ...], cluster: Cluster, evenkeel: Evenkeel) -> str:
    """`waiver` has the options that every upgrade of the lab needs."""
    cluster.kubectl("taint", "node", "cp-1", "node-role.kubernetes.io/control-plane-")
    cluster.kubectl("apply", "--filename", "-", stdin=cluster.run(str(HERE / "workloads.sh")))
    cluster.wait_until_healthy()
    version = cluster.shape.versions[-1]
    upgrade = ("upgrade", "--to", version, *waiver)

    code, output = evenkeel.attempt("plan", *upgrade)
    expect_equal("exit code of the plan without waivers", code, 3)
    for name in ("shop/web", "shop/db"):
        expect(f'--waive "one-node-budget {name} ' in output, f"the plan names no waiver for {name}")

    evenkeel.plan(*upgrade, "--waive", "one-node-budget cp-1 until 2099-12-31: announced", playbook="kubeadm-upgrade")
    evenkeel.run()
    expect_versions(cluster, control_plane=version, kubelets=version)
    return f"the node has {version}, and all its workloads are back"
