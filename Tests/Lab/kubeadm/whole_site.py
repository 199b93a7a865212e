"""One signed order takes a site with Kubespray's layout through two minors, with its etcd and an add-on."""

import json
import shutil
from pathlib import Path

from checks import expect, expect_equal, expect_no_failed_request, expect_versions, request_count
from cluster import HERE, PROJECT, Cluster, lab_folder, wait_until
from evenkeel import Evenkeel

PROGRAMS = ("kubeadm", "kubelet", "kubectl")
OLD_ETCD, NEW_ETCD = "3.4", "3.5"
ORDER_SECONDS = 2400
ONCE_STEP = "upgrade the add-on"

# The Deployment web stands for an add-on. The step notes the versions that the cluster has at that moment.
PLAYBOOK = """\
name: whole-site
include: [{playbooks}/kubeadm-upgrade-binaries.yaml]
once:
  - name: {step}
    when: beforeFirstNode
    minors: ["1.34"]
    on: operator
    run: |
      kubectl get nodes --selector node-role.kubernetes.io/control-plane \\
        --output 'jsonpath={{.items[*].status.nodeInfo.kubeletVersion}} ' >>{notes}
      kubectl --namespace shop set env deployment/web "MADE_FOR=$TARGET_VERSION"
      kubectl --namespace shop rollout status deployment/web
"""

SETTINGS = """\
machines: [{{name: etcd-1, address: 10.78.0.31, role: etcd}}]
allowOperatorSteps: true
orders: {{site: lab, from: {orders}, reports: reports, signers: signers, every: 1s}}
"""


def log(text: str) -> None:
    print(f"e2e:   {text}", flush=True)


def collect_programs(cluster: Cluster) -> Path:
    """Returns a folder with the programs of each later version. The first of them also has the new etcd."""
    folder = cluster.folder / "programs"
    for version in cluster.shape.versions[1:]:
        source = Path(cluster.run(str(HERE.parent / "kubernetes-programs.sh"), version).strip())
        (folder / f"v{version}/amd64").mkdir(parents=True)
        for name in PROGRAMS:
            shutil.copy(source / name, folder / f"v{version}/amd64")
    for name in ("etcd", "etcdctl"):
        shutil.copy(lab_folder() / "etcd/usr/bin" / name, folder / f"v{cluster.shape.versions[1]}/amd64")
    return folder


def trust_vendor(cluster: Cluster, evenkeel: Evenkeel) -> Path:
    """Returns a new key that may sign orders."""
    key = cluster.folder / "vendor"
    cluster.run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", str(key))
    public_key = " ".join(key.with_suffix(".pub").read_text().split()[:2])
    (evenkeel.folder / "signers").write_text(f'vendor namespaces="order@evenkeel" {public_key}\n')
    return key


def set_up_site(cluster: Cluster, evenkeel: Evenkeel) -> None:
    """Lets the agent trust the key `vendor` and change the add-on, and lets it write its first report."""
    trust_vendor(cluster, evenkeel)
    (cluster.folder / "orders").mkdir()
    cluster.kubectl("create", "rolebinding", "add-on", "-n", "shop", "--clusterrole", "edit", "--user", "evenkeel")
    evenkeel.add_settings(SETTINGS.format(orders=cluster.folder / "orders"))
    evenkeel.succeed("agent", "--once")


def send_order(cluster: Cluster, evenkeel: Evenkeel, notes: Path) -> None:
    """Plans from a snapshot as a vendor does. The bundle is then the only copy of the programs."""
    playbook = cluster.logs / "whole-site.yaml"
    playbook.write_text(PLAYBOOK.format(playbooks=PROJECT / "playbooks", step=ONCE_STEP, notes=notes))
    programs = collect_programs(cluster)
    _, through, target = cluster.shape.versions
    evenkeel.succeed("snapshot", "--file", "site.json.gz")
    options = ("--snapshot", "site.json.gz", "--input", f"PACKAGES={programs}")
    evenkeel.plan("upgrade", "--to", target, "--through", through, *options, playbook=playbook)
    evenkeel.succeed("order", "make", "plan.json", "--reports", "reports/lab", "--file", "1.order")
    evenkeel.succeed("order", "sign", "1.order", "--key", str(cluster.folder / "vendor"))
    evenkeel.succeed("bundle", "1.order", "--file", str(cluster.folder / "orders/1.bundle"))
    shutil.rmtree(programs)


def etcd_minors(cluster: Cluster) -> set[str]:
    """The minor versions of the running members."""
    members = cluster.control_planes + cluster.machines
    outputs = [cluster.ssh(member, "/proc/$(pgrep -x etcd)/exe --version") for member in members]
    return {output.split()[2].rpartition(".")[0] for output in outputs}


def expect_plain_files(cluster: Cluster, version: str) -> None:
    for node in cluster.nodes:
        names = PROGRAMS if node in cluster.control_planes else PROGRAMS[:2]
        found = cluster.ssh(node, "find /usr/bin /usr/local/bin -name '*kube*'").split()
        expect_equal(f"programs of {node}", sorted(found), sorted(f"/usr/local/bin/{name}" for name in names))
        expect_equal(f"kubeadm of {node}", cluster.ssh(node, "kubeadm version --output short"), f"v{version}\n")


def expect_snapshots(cluster: Cluster, machines: list[str], versions: tuple[str, ...]) -> None:
    files = [file for machine in machines for file in cluster.ssh(machine, "ls /var/backups/evenkeel || :").split()]
    found = sorted(file.partition("-before-v")[2] for file in files)
    expect_equal(f"etcd snapshots on {machines}", found, [f"{version}.db" for version in versions])


def whole_site(cluster: Cluster, evenkeel: Evenkeel) -> str:
    _, through, target = cluster.shape.versions
    notes = cluster.logs / "once.log"
    expect_equal("versions of etcd", etcd_minors(cluster), {OLD_ETCD})
    set_up_site(cluster, evenkeel)
    send_order(cluster, evenkeel, notes)

    log("the order is sent")
    with cluster.client() as seen, evenkeel.started("agent", "--once") as agent:
        wait_until("the add-on's step begins", lambda: notes.exists() or agent.poll() is not None, ORDER_SECONDS)
        log("the add-on's step has begun" if notes.exists() else "the agent has ended early")
        expect_equal("exit code of the agent", agent.wait(ORDER_SECONDS), 0)
    sites = evenkeel.succeed("sites", "reports")
    expect(f"finished, {len(cluster.nodes)} of {len(cluster.nodes)} nodes" in sites, f"the vendor sees: {sites}")

    expect_versions(cluster, control_plane=target, kubelets=target)
    expect_plain_files(cluster, target)
    expect_equal("versions of etcd", etcd_minors(cluster), {NEW_ETCD})
    expect_snapshots(cluster, cluster.machines, (through,))
    expect_snapshots(cluster, cluster.control_planes, (through, target))
    between = [f"v{through}"] * len(cluster.control_planes)
    expect_equal("versions that the add-on's step saw", notes.read_text().split(), between)
    report = json.dumps(evenkeel.report())
    expect("etcd-1" in report and ONCE_STEP in report, "the report lacks the machine or the add-on's step")
    expect_no_failed_request(seen)
    return request_count(seen)
