"""The cases about the playbook node-replace."""

from checks import (
    expect,
    expect_always_ready,
    expect_equal,
    expect_in_service,
    expect_no_failed_request,
    expect_outages_match,
    request_count,
)
from client import Observation
from cluster import Cluster, wait_until
from constants import KUBELET_FLAGS
from evenkeel import Evenkeel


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
