"""The cases in which the only pod of `solo` loses no request, although no option or setting asks for that."""

import json

from checks import expect, expect_equal, expect_in_service, expect_versions
from client import Observation
from cluster import Cluster
from constants import OLD
from evenkeel import Evenkeel
from os_patch import offer_kernel

ROUNDS = 5


def start_first(workers: tuple[str, ...], cluster: Cluster, evenkeel: Evenkeel) -> str:
    """`workers` has the options that select the workers."""
    generation = solo_generation(cluster)
    with cluster.client() as seen:
        for _ in range(ROUNDS):
            evenkeel.plan("maintenance", *workers, "--input", "FORCE=yes", playbook="kernel-reboot")
            evenkeel.run()
    expect_in_service(cluster)

    # A GitOps tool would revert any change of the Deployment.
    expect_equal("the generation of the Deployment solo", solo_generation(cluster), generation)
    pods = cluster.get("pods", "--namespace", "shop")["items"]
    detached = [pod["metadata"]["name"] for pod in pods if "evenkeel.io/detached-from" in json.dumps(pod["metadata"])]
    expect_equal("pods that have left their ReplicaSet", detached, [])
    return f"{expect_all_answered(seen)} in {ROUNDS} rounds"


def safe_defaults(cluster: Cluster, evenkeel: Evenkeel) -> str:
    """Uses the settings as `init` writes them, and no option."""
    offer_kernel(cluster, *cluster.nodes)
    boots = boot_ids(cluster)
    evenkeel.plan("maintenance", playbook="os-patch")
    with cluster.client() as patching:
        evenkeel.run()
    expect_in_service(cluster)
    expect_equal("rebooted", rebooted(cluster, boots), list(cluster.nodes))

    evenkeel.plan("upgrade", "--to", OLD, playbook="kubeadm-upgrade")
    with cluster.client() as upgrading:
        evenkeel.run()
    expect_versions(cluster, control_plane=OLD, kubelets=OLD)

    expect_database_blocks_own_node(cluster, evenkeel)
    return f"patch: {expect_all_answered(patching)}; upgrade: {expect_all_answered(upgrading)}; the database kept its data"


def expect_database_blocks_own_node(cluster: Cluster, evenkeel: Evenkeel) -> None:
    data = "/var/lib/postgresql/data"
    container = {
        "name": "postgres",
        "image": "registry.k8s.io/lab/busybox:1",
        "command": ["sleep", "86400"],
        "volumeMounts": [{"name": "data", "mountPath": data}],
    }
    labels = {"app": "orders"}
    pod_spec = {"containers": [container], "volumes": [{"name": "data", "emptyDir": {}}]}
    database = {
        "apiVersion": "apps/v1",
        "kind": "Deployment",
        "metadata": {"name": "orders", "namespace": "shop"},
        "spec": {"selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}, "spec": pod_spec}},
    }
    cluster.kubectl("apply", "--filename", "-", stdin=json.dumps(database))
    cluster.wait_until_healthy()
    in_database = ("exec", "--namespace", "shop", "deploy/orders", "--")
    cluster.kubectl(*in_database, "sh", "-c", f"echo 42 >{data}/rows")
    node = cluster.get("pods", "--namespace", "shop", "--selector", "app=orders")["items"][0]["spec"]["nodeName"]

    boots = boot_ids(cluster)
    evenkeel.plan("maintenance", "--input", "FORCE=yes", playbook="kernel-reboot")
    code, output = evenkeel.attempt("run", "plan.json")
    expect_in_service(cluster)
    expect_equal("the exit code of a run that leaves out a node", code, 6)
    expect(node in output.splitlines()[-1], f"the last line of the run does not name {node}")
    expect_equal("rebooted", rebooted(cluster, boots), [each for each in cluster.nodes if each != node])
    expect_equal("the rows of the database", cluster.kubectl(*in_database, "cat", f"{data}/rows"), "42\n")


def expect_all_answered(seen: Observation) -> str:
    for name, counts in seen["services"].items():
        expect(counts["requests"] >= 50, f"the client sent only {counts['requests']} requests to {name}")
        expect_equal(f"failed requests to {name}", counts["failed"], 0)
    return f"0 of {sum(counts['requests'] for counts in seen['services'].values())} requests failed"


def solo_generation(cluster: Cluster) -> int:
    return int(cluster.get("deployment", "solo", "--namespace", "shop")["metadata"]["generation"])


def boot_ids(cluster: Cluster) -> dict[str, str]:
    return {node: cluster.boot_id(node) for node in cluster.nodes}


def rebooted(cluster: Cluster, before: dict[str, str]) -> list[str]:
    return [node for node in cluster.nodes if cluster.boot_id(node) != before[node]]
