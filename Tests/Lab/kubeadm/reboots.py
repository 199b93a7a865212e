"""The case about reboots of real nodes: what the checks name, and what the comparison must not count."""

import json
from collections.abc import Sequence

from checks import expect, expect_equal, expect_in_service
from cluster import Cluster
from evenkeel import Evenkeel

FILES = "/etc/default/kubelet /etc/containerd/config.toml /etc/hostname"
DEFECTS = {
    "kubelet/start": "echo KUBELET_EXTRA_ARGS=--network-plugin=cni >/etc/default/kubelet",
    "kubelet/node-name": "echo other >/etc/hostname",
    "containerd/start": """sed -i '1a disabled_plugins = ["io.containerd.grpc.v1.cri"]' /etc/containerd/config.toml""",
}
VOLUMES = {
    "volumes": [
        {"name": "memory", "emptyDir": {"medium": "Memory"}},
        {"name": "disk", "hostPath": {"path": "/srv/web", "type": "DirectoryOrCreate"}},
    ],
    "containers": [
        {
            "name": "app",
            "volumeMounts": [{"name": "memory", "mountPath": "/tmp"}, {"name": "disk", "mountPath": "/srv", "subPath": "a"}],
        }
    ],
}


def reboot_rounds(workers: Sequence[str], cluster: Cluster, evenkeel: Evenkeel) -> str:
    arguments = ("maintenance", *workers, "--input", "FORCE=yes")
    cluster.ssh("worker-1", "; ".join([f"touch {FILES}; tar -cPf /root/files.tar {FILES}", *DEFECTS.values()]))
    _, log = evenkeel.attempt("plan", *arguments, "--playbook", "kernel-reboot", "--ssh")
    expect_equal("defects that the plan misses", [code for code in DEFECTS if code not in log], [])
    cluster.ssh("worker-1", "tar -xPf /root/files.tar")

    web = ("deployment/web", "--namespace", "shop")
    cluster.kubectl("patch", *web, "--patch", json.dumps({"spec": {"template": {"spec": VOLUMES}}}))
    cluster.kubectl("rollout", "status", *web)
    for _round in range(5):
        cluster.wait_until_healthy()
        evenkeel.plan(*arguments, playbook="kernel-reboot")
        expect("machine-check" not in evenkeel.run(), "a healthy machine has a finding")
        rebooted = [line["nodes"] for line in evenkeel.report()["changes"] if line["change"]["kind"] == "reboot"]
        expect_equal("nodes with a record of their reboot", sorted(sum(rebooted, [])), list(cluster.workers))
        expect_in_service(cluster)
    return f"the plan names {len(DEFECTS)} defects of the next boot, and five rounds of reboots have finished"
