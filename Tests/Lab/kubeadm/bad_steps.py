"""The cases about steps that end well and break their node, and about runs that must not halt."""

import json
import re
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass

from checks import expect, expect_equal, expect_in_service, expect_no_failed_request
from cluster import HERE, CaseError, Cluster
from evenkeel import RIGHTS, Evenkeel

MARK = "/root/got-the-step"
TIMEOUTS = "timeouts: {nodeReady: 15s, recover: 30s}"
KUBELET_CONFIG = "/var/lib/kubelet/config.yaml"
NO_API = "the probe pod cannot reach the API Service"
NO_REAL_ANSWER = "the probe pod gets no valid response from DNS server"
POD_FAILS = (
    "(is failing after the node was uncordoned|is still not Ready after .*, although the node is back in service"
    "|has (exited|restarted) \\d+ times on the node since the uncordon)"
)
RETEST_FAILS = "a post-uncordon check failed"


@dataclass(frozen=True)
class Damage:
    # A script that exits with 0, but leaves the node unable to serve.
    script: str
    repair: str
    # What Evenkeel must say about the node, as a regular expression.
    cause: str
    # What Evenkeel must name among the changes of the steps, if anything.
    change: str = ""
    # A reboot follows the script.
    reboots: bool = False


def firewall(rule: str, cause: str, table: str = "mangle", program: str = "iptables") -> Damage:
    return Damage(f"{program} -t {table} -I {rule}", f"{program} -t {table} -D {rule}", cause)


def kubelet_setting(key: str, value: str, cause: str) -> Damage:
    restart = "systemctl restart kubelet"
    return Damage(f"echo '{key}: {value}' >>{KUBELET_CONFIG}; {restart}", f"sed -i /^{key}:/d {KUBELET_CONFIG}; {restart}", cause)


def later(damage: Damage, cause: str) -> Damage:
    timer = "systemd-run --collect --on-active=30 --timer-property=AccuracySec=100ms"
    return Damage(f"{timer} {damage.script}", damage.repair, cause)


NO_FORWARDING = Damage("iptables -P FORWARD DROP", "iptables -P FORWARD ACCEPT", NO_API)
NO_DNS = firewall("FORWARD -p udp --dport 53 -j DROP", f"{NO_REAL_ANSWER} 10.96.0.10")

# The probe pod finds these while the node is still cordoned.
BEFORE_UNCORDON = {
    "network-in": NO_FORWARDING,
    "network-out": firewall("FORWARD -i cni0 -m conntrack --ctstate NEW -j DROP", NO_API),
    "dns": NO_DNS,
    "mounts": Damage("mv /usr/bin/mount /root", "mv /root/mount /usr/bin", "MountVolume"),
    "no-ip-forwarding": Damage(
        "sysctl net.ipv4.conf.eth0.forwarding=0", "sysctl net.ipv4.conf.eth0.forwarding=1", NO_API
    ),
    "wrong-cluster-dns": Damage(
        f"sed -i s/10.96.0.10$/10.96.0.99/ {KUBELET_CONFIG}; systemctl restart kubelet",
        f"sed -i s/10.96.0.99$/10.96.0.10/ {KUBELET_CONFIG}; systemctl restart kubelet",
        f"{NO_REAL_ANSWER} 10.96.0.99",
    ),
    "no-logs": kubelet_setting("enableDebuggingHandlers", "false", "kubectl logs fails for pods on the node"),
    "few-processes": kubelet_setting("podPidsLimit", "20", "limited to fewer than 256 processes"),
    "slow-network": Damage(
        "tc qdisc add dev eth0 root tbf rate 500kbit burst 16kb latency 400ms", "tc qdisc del dev eth0 root", "much slower"
    ),
    "hidden-clients": firewall("POSTROUTING -s 10.78.0.0/24 -o cni0 -j MASQUERADE", "is now masqueraded", table="nat"),
    "moved-logs": kubelet_setting("podLogsDir", "/var/log", "are not in /var/log/pods"),
    "no-service-addresses": firewall("PREROUTING -d 10.96.0.0/12 -j NOTRACK", "API Service", table="raw"),
}

# Only a real pod, or the time, shows these.
AFTER_UNCORDON = {
    "one-application": Damage(
        # The start script of `cart` is the only one that waits for two seconds.
        "systemd-run --collect --unit scanner sh -c 'while sleep 0.5; do pkill -9 -f \"[s]leep 2; mkdir\"; done'",
        "systemctl stop scanner",
        f"shop/cart-\\S+ {POD_FAILS}",
    ),
    # Either a real pod or the second test finds this first.
    "late-network": later(NO_FORWARDING, f"(shop/\\S+ is not responding correctly after the node was uncordoned|{NO_API})"),
    # The rule rejects only connections into the node's pods. The probe pod would find a rule for both directions.
    "rejected-port": firewall(
        "FORWARD -o cni0 -p tcp --dport 8080 -j REJECT --reject-with tcp-reset",
        "port 8080 (on the probe pod )?refuses connections from",
        table="filter",
    ),
    "no-readiness-probes": firewall("OUTPUT -o cni0 -p tcp -j DROP", POD_FAILS),
    "late-dns": later(NO_DNS, f"{RETEST_FAILS}: .*{NO_REAL_ANSWER}"),
    "late-runtime": later(Damage("systemctl stop containerd", "systemctl restart containerd kubelet", ""), RETEST_FAILS),
}


def plan_step(evenkeel: Evenkeel, script: str, *arguments: str, reboots: bool = False) -> None:
    playbook = evenkeel.folder / "change.yaml"
    reboot = "- {name: reboot, reboot: true}\n" if reboots else ""
    playbook.write_text(f"name: change\nsteps:\n- name: change\n  run: |\n    touch {MARK}\n    {script}\n{reboot}")
    evenkeel.plan("maintenance", *arguments, playbook=playbook)


def changed_nodes(cluster: Cluster) -> list[str]:
    """Reads the nodes' disks directly, because SSH would take CPU time from a benchmark."""
    return [node for node in cluster.workers if (cluster.folder / "nodes" / node / f"upper{MARK}").exists()]


def bad_steps(damages: dict[str, Damage], workers: Sequence[str], cluster: Cluster, evenkeel: Evenkeel) -> str:
    evenkeel.add_settings(TIMEOUTS)
    return try_damages(damages, workers, cluster, evenkeel)


def try_damages(
    damages: dict[str, Damage],
    workers: Sequence[str],
    cluster: Cluster,
    evenkeel: Evenkeel,
    prepare: Callable[[], None] = lambda: None,
) -> str:
    """Each damage gets a run of its own, after `prepare`. Every second run may take two nodes, if a third one stays."""
    results, are_right = [], True
    for index, (name, damage) in enumerate(damages.items()):
        prepare()
        max_out = min(1 + index % 2, len(cluster.workers) - 1)
        plan_step(evenkeel, damage.script, *workers, "--max-out", str(max_out), reboots=damage.reboots)
        try:
            results.append(f"{name}: {expect_one_harmed_node(damage, cluster, evenkeel)}")
        except CaseError as error:
            results.append(f"{name}: WRONG: {error}")
            are_right = False
        for node in changed_nodes(cluster):
            cluster.ssh(node, f"rm {MARK}; {damage.repair}")
        evenkeel.attempt("abort")
        cluster.kubectl("uncordon", *cluster.workers)
        cluster.wait_until_healthy()
    expect(are_right, "; ".join(results))
    return "; ".join(results)


def expect_one_harmed_node(damage: Damage, cluster: Cluster, evenkeel: Evenkeel) -> str:
    start = time.monotonic()
    with cluster.client() as seen:
        code, log = evenkeel.attempt("run", "plan.json")
    seconds, changed = time.monotonic() - start, changed_nodes(cluster)
    expect(len(changed) == 1, f"exactly one node must get the step, and these got it: {changed}")
    expect_equal("exit code", code, 4)
    expect(bool(re.search(f"{changed[0]}: FAILED .*{damage.cause}", log)), "the log does not name node and cause")
    if damage.change:
        is_named = re.search(f"{changed[0]}: FAILED .*possibly related changes made by the playbook: .*{re.escape(damage.change)}", log)
        expect(bool(is_named), f"the log does not name the change: {damage.change}")
    expect_equal("cordoned nodes", [node for node in cluster.nodes if cluster.is_cordoned(node)], changed)
    cluster.wait_until_services_answer(times=10)
    failed = sum(counts["failed"] for counts in seen["services"].values())
    return f"{changed[0]} after {seconds:.0f} s, {failed} failed requests"


def healthy_rounds(workers: Sequence[str], cluster: Cluster, evenkeel: Evenkeel) -> str:
    """The first round has the default time for the first node, and the last one has a canary."""
    rounds = [("--max-out", "1"), ("--max-out", "2"), ("--max-out", "1"), ("--max-out", "2"), ("--canary", "1:5s")]
    for index, arguments in enumerate(rounds):
        if index == 1:
            evenkeel.add_policy("watchFirstNode: 5s")
        plan_step(evenkeel, "true", *workers, *arguments)
        with cluster.client() as seen:
            log = evenkeel.run()
        expect(": verified with a workload pod (" in log, "no real pod has tested the first node")
        evidence = evenkeel.report()["evidence"]
        expect_equal("checks that were not made", evidence["notChecked"], [])
        expect("shop/solo" in evidence["connectedWorkloads"], f"solo got no connections: {evidence}")
        expect_no_failed_request(seen)
        expect_in_service(cluster)
    return f"{len(rounds)} rounds have finished"


def no_false_halt(workers: Sequence[str], cluster: Cluster, evenkeel: Evenkeel) -> str:
    found: list[list[str]] = []
    expected: list[list[str]] = []

    def expect_finish(not_checked: Sequence[str], *arguments: str) -> None:
        plan_step(evenkeel, "true", *arguments)
        evenkeel.run()
        gaps = [gap["check"] for gap in evenkeel.report()["evidence"]["notChecked"]]
        found.append(gaps)
        expected.append(list(not_checked))

    evenkeel.add_settings(TIMEOUTS)
    evenkeel.add_policy("watchFirstNode: 5s")
    crash = ("deployment", "crash", "--namespace", "shop")
    cluster.kubectl("create", *crash, "--image", "registry.k8s.io/lab/busybox:1", "--replicas", "2", "--", "false")
    state = "jsonpath={.status.containerStatuses[0].restartCount}=1"
    cluster.kubectl("wait", "pods", "--namespace", "shop", "--selector", "app=crash", "--for", state)
    expect_finish([], *workers)
    cluster.kubectl("delete", *crash)

    # The lab's network plugin has no NetworkPolicies. This rule does to pods what a default-deny policy does.
    deny = firewall("FORWARD -m conntrack --ctstate NEW -j DROP", "")
    for node in cluster.workers:
        cluster.ssh(node, deny.script)
    expect_finish(["connectionsToPods", "connectionsFromPods"], *workers)
    for node in cluster.workers:
        cluster.ssh(node, deny.repair)

    cluster.grant([HERE / "rbac-without-probe.yaml"])
    expect_finish(["podStart"], *workers)
    cluster.grant([RIGHTS])
    cluster.kubectl("delete", "services", "--all", "--namespace", "shop")
    expect_finish([], *workers)

    cluster.kubectl("delete", "poddisruptionbudgets", "--all", "--namespace", "shop")
    cluster.kubectl("delete", "statefulset/db", "deployment/solo", "--namespace", "shop")
    cluster.kubectl("drain", "worker-2", "--ignore-daemonsets")
    cluster.kubectl("delete", "node", "worker-2")
    expect_finish([], *workers)
    expect_equal("checks that the runs have not made", found, expected)
    return "a crashing workload, blocked connections, no right to a probe pod, no Services and one worker halt no run"


def other_causes(workers: Sequence[str], cluster: Cluster, evenkeel: Evenkeel) -> str:
    """A node that was broken before, and a workload whose new pods fail everywhere, are named as the cause."""
    evenkeel.add_settings(TIMEOUTS)
    cluster.ssh("worker-2", "mv /opt/cni/bin/bridge /root")
    plan_step(evenkeel, "true", "--node", "worker-1")
    _, log = evenkeel.attempt("run", "plan.json")
    expect(bool(re.search("halted: worker-2 would receive evicted pods.*bridge", log)), "the log does not name worker-2")
    expect_equal("nodes that got the step", changed_nodes(cluster), [])
    cluster.ssh("worker-2", "mv /root/bridge /opt/cni/bin")
    evenkeel.succeed("resume")

    # All pods are on worker-2 now. The running pods of `cart` have read a ConfigMap that new ones will not find.
    cluster.kubectl("cordon", "worker-1")
    cluster.kubectl("create", "configmap", "cart", "--namespace", "shop")
    patch = [{"op": "add", "path": "/spec/template/spec/containers/0/envFrom", "value": [{"configMapRef": {"name": "cart"}}]}]
    cluster.kubectl("patch", "deployment/cart", "--namespace", "shop", "--type", "json", "--patch", json.dumps(patch))
    cluster.kubectl("rollout", "status", "deployment/cart", "--namespace", "shop")
    cluster.kubectl("delete", "configmap", "cart", "--namespace", "shop")
    cluster.kubectl("uncordon", "worker-1")
    cluster.wait_until_healthy()
    plan_step(evenkeel, "true", *workers, "--canary", "1:5s")
    _, log = evenkeel.attempt("run", "plan.json")
    expect(bool(re.search("halted: .*shop/cart", log)) and "halted: worker-" not in log, "the log blames a node")
    expect_equal("cordoned nodes", [node for node in cluster.nodes if cluster.is_cordoned(node)], [])
    return "the run names the broken receiver before any cordon, and the broken workload in place of a node"
