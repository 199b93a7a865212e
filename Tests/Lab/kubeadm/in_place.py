"""The cases about updates that need no drain, and about those that only seem to."""

import json
import shutil
from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from checks import expect, expect_equal, expect_in_service, expect_no_failed_request, request_count
from cluster import CaseError, Cluster, wait_until
from constants import WORKERS
from evenkeel import Evenkeel
from packages import installations, publish_package

ZLIB = Path("/usr/lib/x86_64-linux-gnu/libz.so.1")
MARK = "/run/step-runs"
CUT_NETWORK = 'for port in $(ls /sys/class/net/cni0/brif); do ip link set "$port" nomaster; done'

Scenario = Callable[[Cluster, Evenkeel], str]


def on_workers(cluster: Cluster, script: str) -> list[str]:
    with ThreadPoolExecutor() as pool:
        return list(pool.map(lambda node: cluster.ssh(node, script), cluster.workers))


def offer(cluster: Cluster, name: str, script: str = "", files: Mapping[str, Path] | None = None) -> None:
    """Installs version 1 of a package, and publishes version 2. Only that has the script."""
    publish_package(cluster, name, 1, "", files or {})
    on_workers(cluster, f"apt-get update; apt-get install --yes {name}")
    publish_package(cluster, name, 2, script, files or {})


def offer_library(cluster: Cluster, name: str, service: str) -> None:
    """The service loads the library, in addition to its own."""
    library, directory = f"/usr/lib/{name}.so", f"/etc/systemd/system/{service}.service.d"
    offer(cluster, name, files={library: ZLIB})
    drop_in = f"mkdir -p {directory}; printf '[Service]\\nEnvironment=LD_PRELOAD={library}\\n' >{directory}/library.conf"
    on_workers(cluster, f"{drop_in}; systemctl daemon-reload; systemctl restart {service}")
    cluster.wait_until_healthy()


def plan(evenkeel: Evenkeel, name: str) -> dict[str, str]:
    """Returns the method of each node, with its reason."""
    evenkeel.plan("maintenance", *WORKERS, "--ssh", "--input", f"ONLY_PACKAGES={name}", playbook="os-patch")
    groups = json.loads((evenkeel.folder / "plan.json").read_text())["methods"]
    return {node: f"{group['method']}: {json.dumps(group['reason'])}" for group in groups for node in group["nodes"]}


def methods(evenkeel: Evenkeel, cluster: Cluster) -> dict[str, str]:
    """Returns the methods of the last run, from the evidence."""
    entries = json.loads(evenkeel.succeed("report", "--last", "2h", "--evidence", "--output", "json"))["evidence"]
    last_run = max(entries, key=lambda entry: str(entry["to"]))["run"]
    found = {entry["node"]: entry.get("method", "") for entry in entries if entry["run"] == last_run}
    return {node: found.get(node, "") for node in cluster.workers}


def containers(cluster: Cluster) -> dict[str, str]:
    """The node of each running container. A restarted container has a new ID."""
    pods = cluster.get("pods", "--all-namespaces")["items"]
    return {each["containerID"]: pod["spec"]["nodeName"] for pod in pods for each in pod["status"]["containerStatuses"]}


def expect_new_code(cluster: Cluster, name: str, service: str) -> None:
    maps = on_workers(cluster, f"grep {name} /proc/$(systemctl show --value --property MainPID {service})/maps")
    expect(not any("(deleted)" in each for each in maps), f"{service} still runs the old library")


def expect_one_drain(evenkeel: Evenkeel, cluster: Cluster) -> str:
    """Returns the drained node."""
    done = methods(evenkeel, cluster)
    expect_equal("methods", sorted(done.values()), ["drain"] + ["inPlace"] * (len(cluster.workers) - 1))
    return next(node for node, method in done.items() if method == "drain")


def unused_library(cluster: Cluster, evenkeel: Evenkeel) -> str:
    offer(cluster, "unused", files={"/usr/lib/unused.so": ZLIB})
    plan(evenkeel, "unused")
    before = containers(cluster)
    with cluster.client() as seen:
        evenkeel.run()
    first, after = expect_one_drain(evenkeel, cluster), containers(cluster)
    expect_equal("other nodes that lost containers", {before[each] for each in before.keys() - after.keys()} - {first}, set())
    expect_no_failed_request(seen)
    expect_equal("failed requests to the single pod", seen["services"]["solo"]["failed"], 0)
    return f"only {first} was drained, and {request_count(seen)}"


def library_of_sshd(cluster: Cluster, evenkeel: Evenkeel) -> str:
    offer_library(cluster, "for-sshd", "ssh")
    plan(evenkeel, "for-sshd")
    evenkeel.run()
    expect_one_drain(evenkeel, cluster)
    expect_new_code(cluster, "for-sshd", "ssh")
    evidence = evenkeel.succeed("report", "--last", "2h", "--evidence", "--output", "csv")
    expect_equal("restarts in the evidence", evidence.count("ssh,running,restarted"), len(cluster.workers))
    return "in place, and sshd runs the new library"


def library_from_folder(cluster: Cluster, evenkeel: Evenkeel) -> str:
    offer(cluster, "carried", files={"/usr/lib/carried.so": ZLIB})
    folder = evenkeel.folder / "packages"
    folder.mkdir()
    shutil.copy(cluster.folder / "site/updates/carried_2_all.deb", folder)
    evenkeel.plan("maintenance", *WORKERS, "--ssh", "--input", f"PACKAGES={folder}", playbook="service-reboot")
    evenkeel.succeed("rehearse", "plan.json")
    evenkeel.run()
    expect_one_drain(evenkeel, cluster)
    expect_equal("versions", set(on_workers(cluster, "cat /opt/carried")), {"2\n"})
    return "in place"


def killed_in_step(cluster: Cluster, evenkeel: Evenkeel) -> str:
    offer(cluster, "slow", f"echo >>{MARK}; sleep 5")
    plan(evenkeel, "slow")
    start = evenkeel.log.stat().st_size

    def is_in_step() -> bool:
        lines = evenkeel.log.read_bytes()[start:].decode().splitlines()
        nodes = [line.split()[1].rstrip(":") for line in lines if ": in place: " in line]
        return bool(nodes) and cluster.ssh(nodes[0], f"cat {MARK} 2>/dev/null || :") != ""

    with evenkeel.started("run", "plan.json"):
        wait_until("a step runs in place", is_in_step, seconds=300)
    evenkeel.succeed("resume")
    expect_one_drain(evenkeel, cluster)
    expect_equal("runs of the package's script", set(on_workers(cluster, f"wc -l <{MARK}")), {"1\n"})
    return "no step ran twice"


def expect_drains_for_library(service: str, cluster: Cluster, evenkeel: Evenkeel) -> str:
    name = f"for-{service}"
    offer_library(cluster, name, service)
    for node, text in plan(evenkeel, name).items():
        expect(text.startswith("drain") and f'"{service}' in text and f"{name}.so" in text, f"the plan of {node} is {text}")
    with cluster.client() as seen:
        evenkeel.run()
    expect(all(each.startswith("drain") for each in methods(evenkeel, cluster).values()), "a node was not drained")
    expect_new_code(cluster, name, service)
    expect_no_failed_request(seen)
    return "all nodes were drained"


def library_of_containerd(cluster: Cluster, evenkeel: Evenkeel) -> str:
    return expect_drains_for_library("containerd", cluster, evenkeel)


def library_of_kubelet(cluster: Cluster, evenkeel: Evenkeel) -> str:
    return expect_drains_for_library("kubelet", cluster, evenkeel)


def program_of_pod(cluster: Cluster, evenkeel: Evenkeel) -> str:
    """A DaemonSet runs a program from a hostPath, under another path."""
    offer(cluster, "for-pod", files={"/usr/lib/for-pod/busybox": cluster.folder.parent / "root/usr/bin/busybox"})
    container = {
        "name": "app",
        "image": "registry.k8s.io/lab/busybox:1",
        "command": ["sh", "-c", "trap exit TERM; /host/busybox sleep 3600 & wait"],
        "volumeMounts": [{"name": "host", "mountPath": "/host"}],
    }
    volume = {"name": "host", "hostPath": {"path": "/usr/lib/for-pod"}}
    pod = {"terminationGracePeriodSeconds": 1, "containers": [container], "volumes": [volume]}
    labels = {"app": "user"}
    spec = {"selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}, "spec": pod}}
    daemon_set = {"apiVersion": "apps/v1", "kind": "DaemonSet", "metadata": {"name": "user"}, "spec": spec}
    cluster.kubectl("create", "--filename", "-", stdin=json.dumps(daemon_set))
    cluster.kubectl("rollout", "status", "daemonset/user")
    for node, text in plan(evenkeel, "for-pod").items():
        expect(text.startswith("drainAndReboot") and "default/user" in text, f"the plan of {node} is {text}")
    evenkeel.run()
    expect_equal("methods", set(methods(evenkeel, cluster).values()), {"drainAndReboot"})
    cluster.kubectl("delete", "daemonset/user", "--cascade=foreground")
    return "all nodes were drained and rebooted"


def cut_network(cluster: Cluster, evenkeel: Evenkeel) -> str:
    """The script detaches the running pods from the bridge. New pods work."""
    offer(cluster, "cutter", CUT_NETWORK)
    plan(evenkeel, "cutter")
    with cluster.client() as seen:
        evenkeel.run()
    expect_equal("methods", set(methods(evenkeel, cluster).values()), {"drain"})
    expect_no_failed_request(seen)
    return f"all nodes were drained, and {request_count(seen)}"


def broken_workload(cluster: Cluster, evenkeel: Evenkeel) -> str:
    """The script stops the web servers that are running. A drained node has none."""
    offer(cluster, "stopper", "pkill -STOP httpd || :")
    plan(evenkeel, "stopper")
    expect_equal("exit code", evenkeel.attempt("run", "plan.json")[0], 4)
    updated = [node for node, count in installations(cluster, "stopper", 2).items() if count]
    harmed = [node for node, method in methods(evenkeel, cluster).items() if method == "inPlace"]
    expect_equal("harmed nodes, and all that got the update", (len(harmed), len(updated)), (1, 2))
    expect_equal("the version on the harmed node", cluster.ssh(harmed[0], "cat /opt/stopper"), "1\n")
    expect_in_service(cluster)
    evenkeel.succeed("abort")
    return f"{harmed[0]} was drained and rolled back"


HARMLESS = (unused_library, library_of_sshd, killed_in_step, library_from_folder)
HARMFUL = (program_of_pod, cut_network, broken_workload, library_of_containerd, library_of_kubelet)


def in_place(scenarios: Sequence[Scenario], cluster: Cluster, evenkeel: Evenkeel) -> str:
    results = []
    for scenario in scenarios:
        try:
            results.append(f"{scenario.__name__}: {scenario(cluster, evenkeel)}")
        except CaseError as error:
            raise CaseError(f"{scenario.__name__}: {error}") from error
        expect_in_service(cluster)
    return "; ".join(results)
