"""The case `renew-certificates`: new certificates on three control-plane nodes, while a client uses the API."""

import json
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager

from api_client import CONFIGMAP, APICounts
from checks import expect, expect_equal, expect_in_service
from cluster import HERE, LAB, PROJECT, Cluster
from evenkeel import Evenkeel

PLAYBOOK = "kubeadm-renew-certificates"
# The API server, etcd for clients and for peers, the controller manager and the scheduler.
PORTS = (6443, 2379, 2380, 10257, 10259)
KUBECONFIGS = "/etc/kubernetes/admin.conf /etc/kubernetes/controller-manager.conf /etc/kubernetes/scheduler.conf"


@contextmanager
def api_client(cluster: Cluster) -> Iterator[dict[str, APICounts]]:
    """Runs api_client.py during the block. The value has its counts when the block has ended."""
    cluster.kubectl("create", "configmap", CONFIGMAP, "--namespace", "default")
    seen: dict[str, APICounts] = {}
    with (cluster.logs / "api-client.log").open("a") as log:
        command = [LAB, "run", "python3", "-B", str(HERE / "api_client.py")]
        process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log, text=True)
        try:
            yield seen
        finally:
            output, _ = process.communicate(timeout=30)
    expect(process.returncode == 0, "the client has failed: see api-client.log")
    seen.update(json.loads(output))


def certificate_ends(cluster: Cluster, node: str) -> dict[str, int]:
    """When the certificate of each port and of each kubeconfig ends, in seconds since 1970."""
    script = f"""
        show() {{ echo "$1 $(date -d "$(openssl x509 -noout -enddate | cut -d = -f 2 | grep . || echo no)" +%s)"; }}
        for port in {" ".join(map(str, PORTS))}; do
          address=$(ss -Hltn "sport = :$port" | awk 'NR == 1 {{ sub(/^\\*/, "127.0.0.1", $4); print $4 }}')
          openssl s_client -connect "$address" </dev/null 2>/dev/null | show "$port"
        done
        for file in {KUBECONFIGS} $(ls /etc/kubernetes/super-admin.conf 2>/dev/null); do
          sed -n 's/.*client-certificate-data: //p' "$file" | base64 -d | show "$file"
        done"""
    return {name: int(end) for name, end in map(str.split, cluster.ssh(node, script).splitlines())}


def expect_missing_key_is_found(cluster: Cluster, evenkeel: Evenkeel) -> None:
    cluster.ssh("cp-2", "mv /etc/kubernetes/pki/ca.key /root")
    playbook = str(PROJECT / "playbooks" / f"{PLAYBOOK}.yaml")
    output = " ".join(evenkeel.succeed("plan", "maintenance", "--playbook", playbook, "--only-needed", "--ssh").split())
    cluster.ssh("cp-2", "mv /root/ca.key /etc/kubernetes/pki")
    expect("[machine-check external-ca/ca] on nodes: cp-2" in output, "the plan does not name the missing ca.key")


def renew_certificates(cluster: Cluster, evenkeel: Evenkeel) -> str:
    """The plan has no selector, so the playbook itself must keep the worker in service."""
    cluster.ssh("cp-3", "mkdir -p /opt/bin; mv /usr/bin/kubeadm /opt/bin")
    before = {node: certificate_ends(cluster, node) for node in cluster.control_planes}
    evenkeel.plan("maintenance", "--ssh", playbook=PLAYBOOK)
    with api_client(cluster) as seen:
        output = evenkeel.run()
    expect_in_service(cluster)

    for method, counts in seen.items():
        expect(counts["requests"] >= 100, f"the client sent only {counts['requests']} {method} requests")
        expect_equal(f"failed {method} requests", counts["failures"], [])
    for node, old in before.items():
        new = certificate_ends(cluster, node)
        expect_equal(f"old certificates of {node}", [name for name in old if new[name] <= old[name]], [])
        expect("evenkeel" not in cluster.ssh(node, "iptables-save; ip6tables-save"), f"{node} has a rule of the run")
    uncordoned = [node for node in cluster.nodes if f"{node}: uncordoned" in output]
    expect_equal("nodes that were out of service", uncordoned, cluster.control_planes)
    expect("copies of admin.conf" in output, "the run's log does not mention the copies of admin.conf")
    expect_missing_key_is_found(cluster, evenkeel)
    cluster.ssh("cp-3", "mv /opt/bin/kubeadm /usr/bin")
    requests = sum(counts["requests"] for counts in seen.values())
    return f"0 of {requests} requests to the API failed; {sum(map(len, before.values()))} certificates are new"
