"""The end-to-end cases. Each returns a line with what it measured."""

import re
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from ansible_step import ansible_step
from asked_programs import asked_programs
from bad_steps import (
    AFTER_UNCORDON,
    BEFORE_UNCORDON,
    MARK,
    Damage,
    bad_steps,
    changed_nodes,
    healthy_rounds,
    no_false_halt,
    other_causes,
    plan_step,
)
from certificates import renew_certificates
from checks import (
    expect,
    expect_always_ready,
    expect_equal,
    expect_in_service,
    expect_no_failed_request,
    expect_outages_match,
    expect_versions,
    request_count,
)
from client import Observation
from cluster import HERE, PROJECT, Cluster, Shape, wait_until
from estimates import estimates
from etcd_snapshots import etcd_snapshots
from evenkeel import RIGHTS, Evenkeel
from incidents import incidents
from kept_settings import kept_settings
from needed_pods import needed_pods
from one_node import one_node
from owner_health import owner_health
from planted import planted_defects
from reboots import reboot_rounds
from single_pod import start_first
from staged_order import staged_order
from unattended import maintain_pod, maintain_service
from whole_site import whole_site

OLDEST, OLD, NEW = "1.32.3", "1.33.4", "1.34.3"
# Kubernetes 1.34 brings etcd 3.6, and no kubeadm 1.33 brings the etcd 3.5.26 that should come before it.
ETCD_WAIVER = ("--waive", "version-note members-older-than-3.5.26 until 2099-12-31: the lab stays on etcd 3.5")
WORKERS = ("--selector", "!node-role.kubernetes.io/control-plane")
KUBELET_FLAGS = "/var/lib/kubelet/kubeadm-flags.env"


def upgrade_and_reboot(cluster: Cluster, evenkeel: Evenkeel) -> str:
    evenkeel.plan("upgrade", "--to", NEW, *ETCD_WAIVER, playbook="kubeadm-upgrade")
    evenkeel.run()
    expect_versions(cluster, control_plane=NEW, kubelets=NEW)

    before = {node: cluster.boot_id(node) for node in cluster.nodes}
    evenkeel.plan("maintenance", *WORKERS, "--input", "FORCE=yes", playbook="kernel-reboot")
    evenkeel.run()
    expect_equal("rebooted", [node for node in cluster.nodes if cluster.boot_id(node) != before[node]], ["worker-1"])
    expect_in_service(cluster)
    return f"both nodes have {NEW}, and the worker has rebooted"


def upgrade(cluster: Cluster, evenkeel: Evenkeel) -> str:
    evenkeel.plan("upgrade", "--to", NEW, "--max-out", "3", *ETCD_WAIVER, playbook="kubeadm-upgrade")
    with cluster.client() as seen:
        evenkeel.run()
    expect_versions(cluster, control_plane=NEW, kubelets=NEW)
    expect_no_failed_request(seen)
    expect_always_ready(seen, cluster.workers)
    expect_equal("nodes without proof that they run pods", evenkeel.report()["nodesUnproven"], [])
    return f"{request_count(seen)}; {expect_outages_match(evenkeel.outages(), seen)}"


def two_minors(cluster: Cluster, evenkeel: Evenkeel) -> str:
    def is_applying() -> bool:
        return "kubeadm upgrade apply" in cluster.ssh("cp-1", "ps -C kubeadm -o args= || :")

    evenkeel.plan("upgrade", "--to", NEW, "--through", OLD, *ETCD_WAIVER, playbook="kubeadm-upgrade")
    with cluster.client() as seen:
        with evenkeel.started("run", "plan.json") as run:
            wait_until(
                "kubeadm has taken the API down",
                lambda: run.poll() is not None or (is_applying() and not cluster.is_api_ready()),
                400,
            )
            expect(run.poll() is None, "the run ended before `kubeadm upgrade apply`")
            run.kill()
        expect(is_applying(), "`kubeadm upgrade apply` ended with the run")
        evenkeel.succeed("resume", "--require-all")
    expect_versions(cluster, control_plane=NEW, kubelets=NEW)
    expect_no_failed_request(seen)

    # kubeadm makes one such folder each time that it runs.
    runs = cluster.ssh("cp-1", "ls -d /etc/kubernetes/tmp/kubeadm-backup-manifests-*").split()
    expect_equal("runs of `kubeadm upgrade apply`", len(runs), 2)
    snapshots = cluster.ssh("cp-1", "ls /var/backups/evenkeel/*").split()
    pattern = "kubernetesVersion: v[0-9]*\\.[0-9]*\\.[0-9]"
    newest = [cluster.ssh("cp-1", f"grep -a -o '{pattern}' {file} | sort | tail -n 1").split()[1] for file in snapshots]
    expect_equal("versions of the cluster in the etcd snapshots", newest, [f"v{OLDEST}", f"v{OLD}"])
    for file in snapshots:
        expect(file in evenkeel.log.read_text(), f"the run's log does not name {file}")
    return request_count(seen)


def rollback(cluster: Cluster, evenkeel: Evenkeel) -> str:
    def kubelet_flags() -> str:
        return cluster.ssh("cp-1", f"cat {KUBELET_FLAGS}")

    def expect_holds() -> None:
        expect_equal("holds", cluster.ssh("cp-1", "apt-mark showhold").split(), ["kubeadm", "kubelet"])

    cluster.ssh("cp-1", "apt-mark unhold kubectl")
    flags = kubelet_flags()
    evenkeel.plan("upgrade", "--to", NEW, "--trial", playbook="kubeadm-upgrade-two-step")
    evenkeel.succeed("run", "plan.json")
    expect_versions(cluster, control_plane=NEW, kubelets=OLD, emulated="1.33")
    expect_holds()

    output = evenkeel.succeed("run", "--rollback")
    expect("can still make pods" in output, "the rollback did not try the pods of the workloads")
    expect_versions(cluster, control_plane=OLD, kubelets=OLD)
    expect_equal("the kubelet's flags", kubelet_flags(), flags)
    expect_holds()

    # Simulate an earlier playbook, whose rollback left --emulated-version in kubeadm-config.
    settings = cluster.kubectl("get", "configmap", "kubeadm-config", "--namespace", "kube-system", "--output", "yaml")
    left = re.sub(r"(?m)^( +)extraArgs:$", '\\g<0>\n\\1- name: emulated-version\n\\1  value: "1.33"', settings)
    expect_equal("flags that the case has added", left.count("emulated-version"), 3)
    cluster.kubectl("replace", "--filename", "-", stdin=left)
    cluster.grant([RIGHTS])
    evenkeel.plan("upgrade", "--to", NEW, *ETCD_WAIVER, playbook="kubeadm-upgrade")
    evenkeel.run()
    expect_versions(cluster, control_plane=NEW, kubelets=NEW)
    expect_equal("holds", cluster.ssh("cp-1", "apt-mark showhold").split(), ["kubeadm", "kubectl", "kubelet"])
    return f"{OLD}, trial, {OLD} again, then {NEW} without emulation"


def os_patch(cluster: Cluster, evenkeel: Evenkeel) -> str:
    """Both workers get a containerd with a changed conffile. Only worker-1 gets a kernel."""
    updates, config = str(HERE / "updates.sh"), "/etc/containerd/config.toml"
    cluster.run(updates, "kernel", "1")
    # Remove the first kernel from /boot. Otherwise that kernel alone would make a reboot necessary.
    cluster.ssh("worker-1", "apt-get update; apt-get install --yes linux-image-lab; rm /boot/vmlinuz-99.1-lab")
    cluster.run(updates, "kernel", "2")
    cluster.run(updates, "containerd", "1")
    boots = {node: cluster.boot_id(node) for node in cluster.nodes}
    own_config = cluster.ssh("worker-1", f"cat {config}")

    evenkeel.plan("maintenance", *WORKERS, playbook="os-patch")
    with cluster.client() as seen:
        output = evenkeel.run()
    expect_in_service(cluster)
    expect_equal("rebooted", [node for node in cluster.nodes if cluster.boot_id(node) != boots[node]], ["worker-1"])
    expect_equal("the new kernel", cluster.ssh("worker-1", "cat /boot/vmlinuz-99.2-lab"), "2\n")
    for node in cluster.workers:
        expect(cluster.ssh(node, "dpkg-query --show containerd").endswith("+lab1\n"), f"{node} has the old containerd")
        expect_equal(f"{config} of {node}", cluster.ssh(node, f"cat {config}"), own_config)
        expect_equal(f"the held kubelet of {node}", cluster.ssh(node, "kubelet --version"), f"Kubernetes v{OLD}\n")
    expect_no_failed_request(seen)
    outages = expect_outages_match(evenkeel.outages(), seen)
    expect(f"{config}.dpkg-dist" in output, "the run's log does not name the waiting conffile")
    expect(f"{config}.dpkg-dist" in evenkeel.succeed("report"), "the report does not name the waiting conffile")
    return f"{request_count(seen)}; {outages}"


def replace(cluster: Cluster, evenkeel: Evenkeel, node: str) -> Observation:
    """Gives the node's kubelet flags of its own, replaces the node, and expects them back."""
    address = cluster.ssh(node, "hostname --all-ip-addresses").split()[1]
    flags = ["--max-pods=50", f"--node-ip={address}"]

    def has_flags() -> bool:
        status = cluster.node(node)["status"]
        addresses = [each["address"] for each in status["addresses"]]
        return status["capacity"]["pods"] == "50" and address in addresses

    cluster.ssh(node, f"""sed -i 's/ARGS="/&{" ".join(flags)} /' {KUBELET_FLAGS}; systemctl restart kubelet""")
    wait_until("the kubelet uses its flags", has_flags)
    cluster.kubectl("label", "node", node, "rack=7")
    cluster.wait_until_healthy()
    certificate = "sha256sum /var/lib/kubelet/pki/kubelet-client-current.pem"
    old_certificate = cluster.ssh(node, certificate)

    _, _, endpoint, _, token, _, ca_hash = cluster.ssh("cp-1", "kubeadm token create --print-join-command").split()
    key = cluster.ssh("cp-1", "kubeadm init phase upload-certs --upload-certs").split()[-1]
    secrets = cluster.folder / "secrets.txt"
    secrets.touch(0o600)
    secrets.write_text(f"TOKEN={token}\nCERTIFICATE_KEY={key}\n")
    inputs = ("--input", f"ENDPOINT={endpoint}", "--input", f"CA_HASH={ca_hash}")
    evenkeel.plan("maintenance", "--selector", f"kubernetes.io/hostname={node}", *inputs, playbook="node-replace")
    with cluster.client() as seen:
        evenkeel.run("--input-file", str(secrets))

    expect_in_service(cluster)
    expect(cluster.ssh(node, certificate) != old_certificate, f"{node} has not joined again")
    running = cluster.ssh(node, "ps -C kubelet -o args=").split()
    expect_equal("flags of the running kubelet", [flag for flag in flags if flag in running], flags)
    expect(has_flags(), f"the Node {node} has lost its address or its number of pods")
    expect_equal("the label", cluster.node(node)["metadata"]["labels"].get("rack"), "7")
    steps = {step["name"]: step["attempts"] for step in evenkeel.report()["nodes"][0]["steps"]}
    expect_equal("attempts to join", steps["join"], 1)
    expect_no_failed_request(seen)
    return seen


def replace_worker(cluster: Cluster, evenkeel: Evenkeel) -> str:
    node = cluster.get("pods", "--namespace", "shop", "--selector", "app=solo")["items"][0]["spec"]["nodeName"]
    seen = replace(cluster, evenkeel, node)
    return f"{request_count(seen)}; {expect_outages_match(evenkeel.outages(), seen)}"


def replace_control_plane(cluster: Cluster, evenkeel: Evenkeel) -> str:
    """The API server of cp-3 advertises the machine's second address, which is not the default of kubeadm."""
    seen = replace(cluster, evenkeel, "cp-3")
    command = cluster.get("pod", "kube-apiserver-cp-3", "--namespace", "kube-system")["spec"]["containers"][0][
        "command"
    ]
    expect("--advertise-address=10.78.0.113" in command, f"the API server of cp-3 has another address: {command}")
    expect_always_ready(seen, cluster.workers)
    return request_count(seen)


def etcd_fix(cluster: Cluster, evenkeel: Evenkeel) -> str:
    """doctor and plan agree on the old etcd, and the command that plan prints removes the obstacle."""

    def has_new_etcd() -> bool:
        query = ("get", "pod", "etcd-cp-1", "-n", "kube-system", "-o", "jsonpath={.spec.containers[0].image}")
        return cluster.attempt("kubectl", "--request-timeout=3s", *query).stdout.endswith(":3.5.26-0")

    expect_equal("exit code of doctor", evenkeel.attempt("doctor")[0], 1)
    code, output = evenkeel.attempt("plan", "upgrade", "--to", NEW)
    expect_equal("exit code of plan", code, 3)
    commands = {line.strip() for line in output.splitlines() if line.strip().startswith("sudo ")}
    expect(len(commands) == 1, f"the plan must print one command, and has printed: {commands}")
    cluster.ssh("cp-1", commands.pop())
    wait_until("etcd has the new image", has_new_etcd, 300)
    cluster.wait_until_healthy()
    evenkeel.succeed("doctor")
    evenkeel.plan("upgrade", "--to", NEW, playbook="kubeadm-upgrade")
    return "after the printed command, doctor and plan accept the cluster without a waiver"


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
    if damage != DAMAGES["network"] or "no probe pod" not in log:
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


@dataclass(frozen=True)
class Case:
    name: str
    shape: Shape
    test: Callable[[Cluster, Evenkeel], str]
    rights: tuple[Path, ...] = (RIGHTS,)


TINY = Shape(1, 1, (OLD, NEW), has_workloads=False)
SMALL = Shape(1, 2, (OLD, NEW))
THREE_WORKERS = Shape(1, 3, (OLD,))
LARGE = Shape(3, 3, (OLD, NEW))
BARE = Shape(1, 2, (OLD,), has_workloads=False)
WITHOUT_PROBE = (HERE / "rbac-without-probe.yaml",)

CASES = [
    Case("upgrade-and-reboot", TINY, upgrade_and_reboot),
    Case("upgrade", LARGE, upgrade),
    Case("replace-control-plane", LARGE, replace_control_plane),
    Case("two-minors", Shape(1, 2, (OLDEST, OLD, NEW)), two_minors),
    Case("whole-site", Shape(2, 2, (OLDEST, OLD, NEW), has_kubespray_layout=True), whole_site),
    Case("staged-order", TINY, partial(staged_order, ETCD_WAIVER[1])),
    Case("rollback", TINY, rollback, (RIGHTS, PROJECT / "docs/rbac-way-back.yaml")),
    Case("one-node", Shape(1, 0, (OLD, NEW), has_workloads=False), partial(one_node, ETCD_WAIVER)),
    Case("start-first", SMALL, partial(start_first, WORKERS), (RIGHTS, PROJECT / "docs/rbac-start-first.yaml")),
    Case("estimates", Shape(1, 2, (OLD,)), partial(estimates, WORKERS)),
    Case("owner-health", SMALL, partial(owner_health, WORKERS), (RIGHTS, PROJECT / "docs/rbac-owner-health.yaml")),
    Case("incidents", SMALL, incidents),
    Case("os-patch", SMALL, os_patch),
    Case("replace-worker", SMALL, replace_worker),
    *(Case(f"broken-{name}", SMALL, partial(broken_node, damage, "30s")) for name, damage in DAMAGES.items()),
    *(
        Case(f"broken-{name}-without-probe", SMALL, partial(broken_node, damage, "75s"), WITHOUT_PROBE)
        for name, damage in DAMAGES.items()
    ),
    Case("bad-steps-cordoned", THREE_WORKERS, partial(bad_steps, BEFORE_UNCORDON, WORKERS)),
    Case("bad-steps-in-service", THREE_WORKERS, partial(bad_steps, AFTER_UNCORDON, WORKERS)),
    Case("healthy-rounds", THREE_WORKERS, partial(healthy_rounds, WORKERS)),
    Case("reboot-rounds", SMALL, partial(reboot_rounds, WORKERS)),
    Case("no-false-halt", SMALL, partial(no_false_halt, WORKERS)),
    Case("other-causes", SMALL, partial(other_causes, WORKERS)),
    Case("etcd-fix", SMALL, etcd_fix),
    Case("renew-certificates", Shape(3, 1, (OLD,), has_workloads=False), renew_certificates),
    Case("etcd-snapshots", Shape(3, 1, (OLD,), has_workloads=False), etcd_snapshots),
    Case("planted-defects", Shape(1, 2, (OLDEST, OLD, NEW), has_workloads=False), planted_defects),
    Case("asked-programs", Shape(1, 2, (OLDEST, OLD), has_workloads=False), asked_programs),
    Case("kept-settings", Shape(1, 1, (OLDEST, OLD, NEW), has_workloads=False), kept_settings),
    Case("ansible-step", BARE, ansible_step),
    Case("needed-pods", BARE, partial(needed_pods, WORKERS), (RIGHTS, PROJECT / "docs/rbac-pull-secrets.yaml")),
    Case("maintain-service", BARE, maintain_service),
    Case("maintain-pod", BARE, maintain_pod),
]
