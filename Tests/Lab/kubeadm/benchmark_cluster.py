"""Prepares the cluster of the benchmark, and gives it the same state before each trial."""

import json
import random
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from itertools import cycle
from typing import Any

from ansible_step import install_python
from bad_steps import MARK, NO_FORWARDING, changed_nodes
from checks import expect_equal
from cluster import Cluster, wait_until
from in_place import ZLIB, offer, on_workers
from kernels import install_boot_loader, offer_new_kernel, reboot_workers

SLOW_NODE = "worker-2"
SLOW_NODE_SECONDS = 10
BAD_PATCH = f"touch {MARK}; {NO_FORWARDING.script}"
WORKLOAD_KINDS = {"web": "deployment", "db": "statefulset", "cart": "deployment", "solo": "deployment"}
LIBRARY = "library"
LIBRARY_PATCH = f"apt-get update; apt-get install --yes --only-upgrade {LIBRARY}"
KERNEL_PATCH = "apt-get upgrade --yes --with-new-pkgs"
DOWNLOAD = f"apt-get update; {KERNEL_PATCH} --download-only"
# The time of depmod and of the initramfs on a server, and that of the other packages of a monthly patch.
KERNEL_SECONDS, OTHER_SECONDS = 45, 20

# The nodes of each workload's pods.
Placement = dict[str, list[str]]


def replicas(cluster: Cluster) -> dict[str, int]:
    """About two pods for each worker."""
    workers = len(cluster.workers)
    return {"web": max(2, workers - 1), "db": max(2, workers // 2), "cart": max(2, workers // 2), "solo": 1}


def prepare(cluster: Cluster) -> None:
    # CoreDNS stays on the control plane, so that the workers have only the pods that the client observes.
    patch = {"spec": {"template": {"spec": {"nodeSelector": {"kubernetes.io/hostname": "cp-1"}}}}}
    cluster.kubectl("patch", "deployment", "coredns", "--namespace", "kube-system", "--patch", json.dumps(patch))
    for name, count in replicas(cluster).items():
        cluster.kubectl("scale", WORKLOAD_KINDS[name], name, "--namespace", "shop", "--replicas", str(count))
    install_boot_loader(cluster)
    with ThreadPoolExecutor() as pool:
        list(pool.map(partial(prepare_worker, cluster), cluster.workers))
    # Evenkeel reads how long the last boot took. After this reboot, the first trial finds the same as the others.
    reboot_workers(cluster)


def offer_library_patch(cluster: Cluster) -> None:
    on_workers(cluster, f"dpkg --purge {LIBRARY}")
    offer(cluster, LIBRARY, files={f"/usr/lib/{LIBRARY}.so": ZLIB})


def offer_kernel_patch(cluster: Cluster) -> str:
    """Returns the version of the kernel."""
    on_workers(cluster, f"dpkg --purge {LIBRARY}")
    offer(cluster, LIBRARY, f"sleep {OTHER_SECONDS}")
    return offer_new_kernel(cluster, f"sleep {KERNEL_SECONDS}")


def expect_library_patch(cluster: Cluster) -> None:
    expect_equal("versions of the library", set(on_workers(cluster, f"cat /opt/{LIBRARY}")), {"2\n"})


def slow_down_reboots(cluster: Cluster, mean_seconds: int) -> None:
    """The times are spread evenly from half of the mean to one and a half times the mean, in a fixed random order."""
    workers = random.Random(1).sample(cluster.workers, len(cluster.workers))
    for index, node in enumerate(workers):
        seconds = mean_seconds * (0.5 + index / (len(workers) - 1))
        (cluster.folder / "nodes" / node / "firmware-seconds").write_text(f"{seconds:.0f}\n")


def prepare_worker(cluster: Cluster, node: str) -> None:
    # A kubelet that starts before containerd fails and waits for 10 s. That would happen at random.
    unit = "[Unit]\nAfter=containerd.service\n"
    if node == SLOW_NODE:
        unit += f"[Service]\nExecStartPre=/bin/sleep {SLOW_NODE_SECONDS}\n"
    folder = "/etc/systemd/system/kubelet.service.d"
    cluster.ssh(node, f"mkdir -p {folder}; echo '{unit}' >{folder}/benchmark.conf")
    install_python(cluster, node)


def starting_placement(cluster: Cluster, round_number: int) -> Placement:
    """In the first round, the pods go to the workers in turn. Later rounds are random, with their number as the seed.

    No two pods of a workload share a node, as the scheduler prefers it.
    """
    if round_number == 1:
        workers = cycle(cluster.workers)
        return {name: sorted(next(workers) for _ in range(count)) for name, count in replicas(cluster).items()}
    generator = random.Random(round_number)
    return {name: sorted(generator.sample(cluster.workers, count)) for name, count in replicas(cluster).items()}


def fewest_evictions(cluster: Cluster, placement: Placement) -> int:
    """Every pod moves once. The pods of the first node move twice, because no other node is done yet."""
    nodes = [node for nodes in placement.values() for node in nodes]
    return len(nodes) + min(map(nodes.count, cluster.workers))


def restore_placement(cluster: Cluster, placement: Placement) -> None:
    """Binds new pods to their nodes while all workers are cordoned, so the pods need no rule about their place."""

    def pods() -> list[Any]:
        return list(cluster.get("pods", "--namespace", "shop")["items"])

    def bind_pending_pods() -> bool:
        """Returns whether all places are taken. A StatefulSet makes a pod only when the one before it is Ready."""
        bindings = [
            {
                "apiVersion": "v1",
                "kind": "Binding",
                "metadata": {"name": pod["metadata"]["name"], "namespace": "shop"},
                "target": {"name": free[workload(pod)].pop(0)},
            }
            for pod in pods()
            if "nodeName" not in pod["spec"]
        ]
        if bindings:
            cluster.kubectl("create", "--filename", "-", stdin="".join(map(json.dumps, bindings)))
        return not any(free.values())

    cluster.kubectl("cordon", *cluster.workers)
    free = {name: list(nodes) for name, nodes in placement.items()}
    cluster.kubectl("delete", "pods", "--all", "--namespace", "shop", "--force", "--grace-period=0")
    wait_until("all pods have their node", bind_pending_pods)
    cluster.kubectl("uncordon", *cluster.workers)
    cluster.wait_until_healthy()

    placed = pods()
    actual = {name: sorted(pod["spec"]["nodeName"] for pod in placed if workload(pod) == name) for name in placement}
    expect_equal("the starting placement", actual, placement)
    wait_until("no worker has a taint", lambda: not has_tainted_worker(cluster))


def has_tainted_worker(cluster: Cluster) -> bool:
    return any(node["spec"].get("taints") for node in cluster.get("nodes", *cluster.workers)["items"])


def workload(pod: Any) -> str:
    return str(pod["metadata"]["labels"]["app"])


def repair(cluster: Cluster) -> None:
    for node in changed_nodes(cluster):
        cluster.ssh(node, f"rm {MARK}; {NO_FORWARDING.repair}")
