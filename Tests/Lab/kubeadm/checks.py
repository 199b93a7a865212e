"""What the cases expect of the cluster, of the client's counts and of the report."""

import json
from collections.abc import Sequence
from itertools import zip_longest

from client import Observation
from cluster import CaseError, Cluster

REPLICATED_SERVICES = ("web", "db", "cart")
OUTAGE_TOLERANCE_SECONDS = 3


def expect(condition: bool, failure: str) -> None:
    if not condition:
        raise CaseError(failure)


def expect_equal(what: str, actual: object, expected: object) -> None:
    expect(actual == expected, f"{what}: expected {expected!r}, got {actual!r}")


def expect_in_service(cluster: Cluster) -> None:
    cluster.wait_until_healthy()
    expect_equal("cordoned nodes", [node for node in cluster.nodes if cluster.is_cordoned(node)], [])


def expect_versions(cluster: Cluster, *, control_plane: str, kubelets: str, emulated: str | None = None) -> None:
    """`emulated` is a minor such as 1.33. Without it, --emulated-version must be gone from everywhere."""
    expect_in_service(cluster)
    for node in cluster.nodes:
        expect_equal(f"kubelet of {node}", cluster.node(node)["status"]["nodeInfo"]["kubeletVersion"], f"v{kubelets}")
    flags = [f"--emulated-version={emulated}"] if emulated else []
    for node in cluster.control_planes:
        for component in ("kube-apiserver", "kube-controller-manager", "kube-scheduler"):
            pod = f"{component}-{node}"
            container = cluster.get("pod", pod, "--namespace", "kube-system")["spec"]["containers"][0]
            expect_equal(f"image of {pod}", container["image"].rpartition(":")[2], f"v{control_plane}")
            expect_equal(f"emulation of {pod}", [flag for flag in container["command"] if "emulated" in flag], flags)
    settings = cluster.kubectl("get", "configmap", "kubeadm-config", "--namespace", "kube-system", "--output", "yaml")
    expect_equal("emulated-version in kubeadm-config", settings.count("emulated-version"), 3 if emulated else 0)
    stated = json.loads(cluster.kubectl("get", "--raw", "/version"))
    expect_equal("minor of the API's behaviour", stated["emulationMinor"], (emulated or control_plane).split(".")[1])


def expect_no_failed_request(seen: Observation) -> None:
    for name in REPLICATED_SERVICES:
        counts = seen["services"][name]
        expect(counts["requests"] >= 50, f"the client sent only {counts['requests']} requests to {name}")
        expect(counts["failed"] == 0, f"{counts['failed']} of {counts['requests']} requests to {name} failed")


def request_count(seen: Observation) -> str:
    counts = [seen["services"][name] for name in REPLICATED_SERVICES]
    failed, requests = sum(each["failed"] for each in counts), sum(each["requests"] for each in counts)
    return f"{failed} of {requests} requests to replicated services failed"


def expect_always_ready(seen: Observation, nodes: Sequence[str]) -> None:
    for node in nodes:
        states = [state for state in seen["nodes"] if state["node"] == node]
        is_steady = len({state["since"] for state in states}) == 1 and states[0]["ready"] == "True"
        expect(is_steady, f"{node} was not Ready all the time: {states}")


def expect_outages_match(reported: dict[str, list[float]], seen: Observation) -> str:
    """Compares each outage, and returns the figures of `solo`, whose only pod must have moved."""
    expect(bool(seen["services"]["solo"]["outages"]), "solo had no outage, so there is nothing to compare")
    figures = {}
    for name, counts in seen["services"].items():
        pairs = list(zip_longest(reported.get(f"shop/{name}", []), counts["outages"], fillvalue=0.0))
        texts = [f"{in_report:.1f} s in the report and {at_client:.1f} s at the client" for in_report, at_client in pairs]
        figures[name] = f"{name} was down for {', then '.join(texts)}"
        expect(all(abs(one - other) <= OUTAGE_TOLERANCE_SECONDS for one, other in pairs), figures[name])
    return figures["solo"]
