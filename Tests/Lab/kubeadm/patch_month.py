"""The case about a month of ordinary maintenance on all nodes, with default settings."""

import json
import time

from checks import expect, expect_equal, expect_in_service, expect_versions
from cluster import Cluster
from constants import ETCD_WAIVER, NEW
from evenkeel import Evenkeel
from in_place import ZLIB
from os_patch import offer_kernel
from packages import publish_package

LIBRARY = "site-library"


def patch_library(cluster: Cluster, evenkeel: Evenkeel) -> None:
    files = {f"/usr/lib/{LIBRARY}.so": ZLIB}
    publish_package(cluster, LIBRARY, 1, "", files)
    for node in cluster.nodes:
        cluster.ssh(node, f"apt-get update; apt-get install --yes {LIBRARY}")
    publish_package(cluster, LIBRARY, 2, "", files)
    evenkeel.plan("maintenance", "--ssh", playbook="os-patch")
    evenkeel.run()
    expect_equal("versions", {cluster.ssh(node, f"cat /opt/{LIBRARY}") for node in cluster.nodes}, {"2\n"})


def patch_kernel(cluster: Cluster, evenkeel: Evenkeel) -> None:
    boots = set(map(cluster.boot_id, cluster.nodes))
    offer_kernel(cluster, *cluster.nodes)
    evenkeel.plan("maintenance", "--ssh", playbook="os-patch")
    evenkeel.run()
    expect_equal("boots from before the patch", boots & set(map(cluster.boot_id, cluster.nodes)), set())


def upgrade_minor(cluster: Cluster, evenkeel: Evenkeel) -> None:
    evenkeel.plan("upgrade", "--to", NEW, "--ssh", *ETCD_WAIVER, playbook="kubeadm-upgrade")
    evenkeel.run()
    expect_versions(cluster, control_plane=NEW, kubelets=NEW)


def patch_month(cluster: Cluster, evenkeel: Evenkeel) -> str:
    requests = 0
    for night in (patch_library, patch_kernel, upgrade_minor):
        with cluster.client() as seen:
            night(cluster, evenkeel)
            expect_in_service(cluster)
        failures = {name: counts["failed"] for name, counts in seen["services"].items() if counts["failed"]}
        expect_equal(f"failed requests in {night.__name__}", failures, {})
        requests += sum(counts["requests"] for counts in seen["services"].values())

    month = json.loads(evenkeel.succeed("report", "--month", time.strftime("%Y-%m"), "--evidence", "--output", "json"))
    expect_equal("runs in the month's report", len(month["runs"]), 3)
    outages = {each["workload"]: each["outages"] for each in month["workloads"] if each["workload"].startswith("shop/")}
    expect_equal("outages in the month's report", outages, {f"shop/{name}": [] for name in seen["services"]})
    in_place = sum(entry.get("method") == "inPlace" for entry in month["evidence"])
    expect(in_place >= len(cluster.workers) - 1, f"only {in_place} nodes were patched in place")
    return f"0 of {requests} requests failed, the report has no outage, and {in_place} nodes were patched in place"
