"""The cases about a step that ends well and breaks a part of its node."""

import re

from bad_steps import MARK, Damage, changed_nodes, plan_step
from checks import expect, expect_equal, expect_no_failed_request, request_count
from cluster import Cluster
from constants import WORKERS
from evenkeel import Evenkeel

DAMAGES = {
    "runtime": Damage(
        "echo '[broken' >>/etc/containerd/config.toml; systemctl restart containerd || true",
        "sed -i '/^\\[broken/d' /etc/containerd/config.toml; systemctl restart containerd kubelet",
        "container runtime|containerd",
    ),
    "kubelet": Damage("systemctl stop kubelet", "systemctl start kubelet", "[Kk]ubelet"),
    "network": Damage("mv /opt/cni/bin/bridge /root", "mv /root/bridge /opt/cni/bin", "network"),
}


def broken_node(damage: Damage, timeout: str, cluster: Cluster, evenkeel: Evenkeel) -> str:
    evenkeel.add_settings(f"timeouts: {{nodeReady: {timeout}}}")
    plan_step(evenkeel, damage.script, *WORKERS, "--max-out", "1")
    with cluster.client() as seen:
        code, log = evenkeel.attempt("run", "plan.json")
    _, status = evenkeel.attempt("status")

    changed = changed_nodes(cluster)
    expect(len(changed) == 1, f"exactly one node must get the step, and these got it: {changed}")
    expect_equal("cordoned nodes", [node for node in cluster.nodes if cluster.is_cordoned(node)], changed)
    # Only a pod can detect a broken network plugin. Without a probe pod, the node must be uncordoned for that.
    if damage != DAMAGES["network"] or "the probe pod could not be run" not in log:
        expect(f"{changed[0]}: uncordoned" not in log, f"{changed[0]} was uncordoned for a while")
    expect(code != 0, "the run ended with exit code 0")
    # A long line of the status continues on indented lines.
    lines = [line for line in re.sub(r"\n {4,}", " ", status).splitlines() if changed[0] in line]
    expect(any(re.search(damage.cause, line) for line in lines), f"the status does not name the cause: {lines}")
    expect_no_failed_request(seen)

    cluster.ssh(changed[0], f"rm {MARK}; {damage.repair}")
    abort_code, _ = evenkeel.attempt("abort")
    expect(abort_code in (0, 4), f"evenkeel abort: exit code {abort_code}")
    cluster.kubectl("uncordon", changed[0])
    cluster.wait_until_healthy()
    return f"only {changed[0]} got the step, exit code {code}; {request_count(seen)}"
