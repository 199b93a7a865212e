"""The case `incidents`: `watch` records a pulled plug, a bad rollout and a planned reboot, each with its cause."""

import json
import os
import re
import shutil
import signal
import subprocess
from datetime import datetime
from pathlib import Path
from typing import Any

from checks import OUTAGE_TOLERANCE_SECONDS, expect, expect_equal, expect_in_service
from cluster import HERE, Cluster, wait_until
from evenkeel import Evenkeel

SOLO = ("deployment/solo", "--namespace", "shop")
MISSING_IMAGE = "registry.k8s.io/lab/busybox:missing"
# A kubelet renews its Lease every 10 seconds, and the client needs a moment to notice.
HEARTBEAT_TOLERANCE_SECONDS = 6


def incidents(cluster: Cluster, evenkeel: Evenkeel) -> str:
    """A second `watch` has no probe, and so dates the pulled plug by the node's heartbeat."""
    # A request to the dead node leaves a connection entry. A later request from the same port would follow it and fail.
    cluster.run("sysctl", "--write", "net.netfilter.nf_conntrack_tcp_timeout_syn_sent=3")
    shutil.copy(evenkeel.folder / "evenkeel.yaml", evenkeel.folder / "unprobed.yaml")
    unprobed = ("--config", "unprobed.yaml", "--state-dir", "unprobed")
    evenkeel.add_settings('probes: [{workload: shop/solo, http: "http://10.96.0.104/", every: 500ms}]')
    with evenkeel.started("watch") as first, evenkeel.started("watch", *unprobed) as second:
        wait_until("both watches record", lambda: evenkeel.log.read_text().count("evenkeel: watching") == 2)
        with cluster.client() as seen:
            lost = pull_plug(cluster)
            roll_out_missing_image(cluster)
            rebooted = node_of_solo(cluster)
            selector = f"kubernetes.io/hostname={rebooted}"
            evenkeel.plan("maintenance", "--selector", selector, "--input", "FORCE=yes", playbook="kernel-reboot")
            evenkeel.run()
            expect_in_service(cluster)
        for watch in (first, second):
            watch.terminate()
            expect_equal("exit code of watch", watch.wait(30), 0)

    report = ("report", "--last", "1h", "--output", "json")
    found, found_unprobed = (json.loads(evenkeel.succeed(*report, *more))["incidents"] for more in ((), unprobed))
    solo = seen["services"]["solo"]
    at_client = [(start, start + length) for start, length in zip(solo["outage_starts"], solo["outages"])]
    expect_equal("outages at the client", len(at_client), 3)
    plug = [{"code": "node-not-ready", "subject": lost}]
    rollout = [{"code": "rollout"}, {"code": "failed-pull", "subject": MISSING_IMAGE}]
    eviction = [{"code": "eviction", "subject": rebooted}]
    expect_equal("causes", [each["reasons"] for each in found], [plug, rollout, eviction])
    expect_equal("planned", [each["planned"] for each in found], [False, False, True])
    # The second watch has no journal of the run, and knows it from the cluster.
    expect_equal("causes without a probe", [each["reasons"] for each in found_unprobed], [plug, rollout, eviction])
    expect_equal("planned without a journal", [each["planned"] for each in found_unprobed], [False, False, True])

    names = ("pulled plug", "bad rollout", "planned reboot")
    texts = [compare(*each, OUTAGE_TOLERANCE_SECONDS) for each in zip(names, found, at_client)]
    texts.append(compare("pulled plug without a probe", found_unprobed[0], at_client[0], HEARTBEAT_TOLERANCE_SECONDS))
    return "; ".join(texts)


def compare(name: str, incident: Any, at_client: tuple[float, float], tolerance: float) -> str:
    start, end = (datetime.fromisoformat(incident[key]).timestamp() - at for key, at in zip(("from", "to"), at_client))
    text = f"{name}: {at_client[1] - at_client[0]:.1f} s at the client, start {start:+.1f} s, end {end:+.1f} s"
    expect(abs(start) <= tolerance and abs(end) <= OUTAGE_TOLERANCE_SECONDS, text)
    return text


def solo_pods(cluster: Cluster) -> Any:
    return cluster.get("pods", "--namespace", "shop", "--selector", "app=solo")["items"]


def node_of_solo(cluster: Cluster) -> str:
    return str(solo_pods(cluster)[0]["spec"]["nodeName"])


def pull_plug(cluster: Cluster) -> str:
    """Cuts the power of the node of `solo`, and switches it on again when the cluster has noticed."""
    node = node_of_solo(cluster)
    expect(node in cluster.workers, f"solo runs on {node}")
    folder = cluster.folder / "nodes" / node
    process = int((folder / "unshare.pid").read_text())
    expect_equal(f"process of {node}", Path(f"/proc/{process}/comm").read_text().strip(), "unshare")
    os.kill(process, signal.SIGKILL)

    def is_noticed() -> bool:
        conditions = solo_pods(cluster)[0]["status"]["conditions"]
        return any(each["type"] == "Ready" and each["status"] == "False" for each in conditions)

    wait_until(f"{node} is off", lambda: not (folder / "power.pid").exists())
    wait_until("the pod of solo is not Ready", is_noticed)
    command = ["setsid", "--fork", "bash", str(HERE / "machine.sh"), node, (folder / "number").read_text().strip()]
    with (folder / "power.log").open("a") as log:
        subprocess.run(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log, check=True)
    cluster.wait_until_healthy()
    return node


def roll_out_missing_image(cluster: Cluster) -> None:
    def set_strategy(name: str) -> None:
        patch = {"spec": {"strategy": {"type": name, "rollingUpdate": None}}}
        cluster.kubectl("patch", *SOLO, "--patch", json.dumps(patch))

    set_strategy("Recreate")
    cluster.kubectl("set", "image", *SOLO, f"app={MISSING_IMAGE}")
    wait_until("the pull has failed", lambda: bool(re.search("ErrImagePull|PullBackOff", str(solo_pods(cluster)))))
    cluster.kubectl("rollout", "undo", *SOLO)
    cluster.kubectl("rollout", "status", *SOLO, "--timeout=90s")
    set_strategy("RollingUpdate")
    cluster.wait_until_healthy()
