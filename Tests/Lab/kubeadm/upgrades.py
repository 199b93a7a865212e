"""The cases about upgrades with the playbook kubeadm-upgrade."""

from accounting import start_accounting, stop_accounting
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
from cluster import Cluster, wait_until
from constants import ETCD_WAIVER, NEW, OLD, OLDEST
from evenkeel import Evenkeel
from os_patch import offer_kernel


def upgrade_and_reboot(cluster: Cluster, evenkeel: Evenkeel) -> str:
    """The manual's playbook for an upgrade and a patch in one drain. Only worker-1 has an update, which is a kernel."""
    offer_kernel(cluster, "worker-1")
    boots = {node: cluster.boot_id(node) for node in cluster.nodes}
    playbook = evenkeel.folder / "both.yaml"
    playbook.write_text("name: upgrade-and-patch\ninclude: [kubeadm-upgrade, os-patch]\n")

    evenkeel.plan("upgrade", "--to", NEW, *ETCD_WAIVER, playbook=playbook)
    output, report = evenkeel.run(), evenkeel.succeed("report")
    expect(report in output, f"the run has ended with another report than `evenkeel report` shows:\n{report}")
    expect_versions(cluster, control_plane=NEW, kubelets=NEW)
    expect_equal("the new kernel", cluster.ssh("worker-1", "cat /boot/vmlinuz-99.2-lab"), "2\n")
    expect_equal("rebooted", [node for node in cluster.nodes if cluster.boot_id(node) != boots[node]], ["worker-1"])
    expect_equal("drains of worker-1", output.count("worker-1: drained"), 1)
    expect_in_service(cluster)
    return f"both nodes have {NEW}, and the worker got its kernel and its reboot in the same drain"


def reused_checks(cluster: Cluster, evenkeel: Evenkeel) -> str:
    """After the plan, only the worker changes."""
    start_accounting(cluster, "cp-1")
    evenkeel.plan("upgrade", "--to", NEW, *ETCD_WAIVER, "--ssh", playbook="kubeadm-upgrade")
    of_plan = stop_accounting(cluster, "cp-1").processes
    cluster.ssh("worker-1", "echo 'maxPods: many' >>/var/lib/kubelet/config.yaml")

    start_accounting(cluster, "cp-1")
    code, output = evenkeel.attempt("run", "plan.json")
    of_run = stop_accounting(cluster, "cp-1").processes
    expect(code != 0 and "kubelet/start" in output, f"the run has missed the change of the worker:\n{output}")
    expect(of_run < of_plan / 2, f"cp-1 was checked again: {of_run} processes, and {of_plan} for the plan")
    expect_in_service(cluster)
    return f"the change is found, and the other machine ran {of_run} processes in place of {of_plan}"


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
        evenkeel.succeed("resume")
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
