"""The case about the playbook os-patch."""

from checks import expect, expect_equal, expect_in_service, expect_no_failed_request, expect_outages_match, request_count
from cluster import HERE, Cluster
from constants import OLD, WORKERS
from evenkeel import Evenkeel

UPDATES = str(HERE / "updates.sh")


def offer_kernel(cluster: Cluster, *nodes: str) -> None:
    """Installs a kernel package on the nodes, and publishes its next version."""
    cluster.run(UPDATES, "kernel", "1")
    for node in nodes:
        # Remove the first kernel from /boot. Otherwise that kernel alone would make a reboot necessary.
        cluster.ssh(node, "apt-get update; apt-get install --yes linux-image-lab; rm /boot/vmlinuz-99.1-lab")
    cluster.run(UPDATES, "kernel", "2")


def os_patch(cluster: Cluster, evenkeel: Evenkeel) -> str:
    """Both workers get a containerd with a changed conffile. Only worker-1 gets a kernel."""
    config = "/etc/containerd/config.toml"
    offer_kernel(cluster, "worker-1")
    cluster.run(UPDATES, "containerd", "1")
    boots = {node: cluster.boot_id(node) for node in cluster.nodes}
    own_config = cluster.ssh("worker-1", f"cat {config}")

    evenkeel.plan("maintenance", *WORKERS, playbook="os-patch")
    with cluster.client() as seen:
        output = evenkeel.run()
    expect_in_service(cluster)
    expect_equal("rebooted", [node for node in cluster.nodes if cluster.boot_id(node) != boots[node]], ["worker-1", "worker-2"])
    # The shims of DaemonSet pods outlive both the drain and the restart of containerd.
    for reason in ("worker-1: reboot: /boot/vmlinuz-99.2-lab", "worker-2: reboot: containerd.service still uses the old"):
        expect(reason in output, f"the run does not say {reason!r}")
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
