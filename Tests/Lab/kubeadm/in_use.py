"""The cases about steps that cut a connection which the node has in use, or that break the node's next start."""

import json
import shlex
import subprocess
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import replace
from functools import partial

from bad_steps import MARK, NO_API, NO_REAL_ANSWER, Damage, changed_nodes, firewall, plan_step, try_damages
from checks import expect, expect_equal, expect_in_service, expect_no_failed_request
from client import SERVICES
from cluster import HERE, LAB, Cluster, wait_until
from evenkeel import Evenkeel
from outside import DATABASE, DATABASE_ADDRESS, DATABASE_NAME, DNS_SERVER, INGRESS_PORT

# A node needs more time here than in bad_steps.py, because some steps reboot it.
TIMEOUTS = "timeouts: {nodeReady: 45s, recover: 60s}"
IMAGE = "registry.k8s.io/lab/busybox:1"
UNITS = "/etc/systemd/system"
REGISTRY_CONFIG = "/etc/containerd/certs.d/registry.k8s.io/hosts.toml"
CONTAINERD_CONFIG = "/etc/containerd/config.toml"
SSH_CONFIG = "/etc/ssh/sshd_config.d/hardening.conf"
NAT_RULE = f"POSTROUTING -s 10.89.0.0/16 -d {DATABASE_ADDRESS} -j MASQUERADE"
UNUSED_PORT = 9000
DNS_CACHE = "169.254.25.10"
IPV6_SERVICE = "fd00:96::101"


def named_rule(rule: str, cause: str, table: str = "filter", program: str = "iptables") -> Damage:
    """A firewall rule that the failure must name as a change."""
    return replace(firewall(rule, cause, table, program), change="firewall rule")


IN_USE = {
    "ingress-port": named_rule(
        f"INPUT -i eth0 -p tcp --dport {INGRESS_PORT} -j DROP", f"port {INGRESS_PORT} on worker-\\d is unreachable from"
    ),
    # The range has the pods of all workers. The DNS pods run on the control plane, and still answer.
    "pod-to-pod": named_rule(
        "FORWARD -i cni0 -o eth0 -d 10.89.16.0/20 -m conntrack --ctstate NEW -j DROP",
        "the probe pod cannot reach (Service|pod) shop/",
    ),
    "large-packets": named_rule(
        "POSTROUTING -o eth0 -s 10.89.0.0/16 -m length --length 1401:65535 -j DROP",
        "MTU-sized packets from the probe pod do not reach",
        table="mangle",
    ),
    "registry": Damage(
        f"sed -i s,http://,https://, {REGISTRY_CONFIG}",
        f"sed -i s,https://,http://, {REGISTRY_CONFIG}",
        "the machine cannot pull an image from registry.k8s.io",
        change=REGISTRY_CONFIG,
    ),
    "resolv-conf": Damage(
        "echo nameserver 127.0.0.53 >/etc/resolv.conf",
        f"echo nameserver {DNS_SERVER} >/etc/resolv.conf",
        "the machine gets no valid response from DNS server",
        change="/etc/resolv.conf",
        reboots=True,
    ),
    "outbound-nat": Damage(
        "systemctl disable site-nat",
        "systemctl enable --now site-nat",
        f"the probe pod cannot reach {DATABASE}",
        reboots=True,
    ),
    "next-start": Damage(
        f"echo '[broken' >>{CONTAINERD_CONFIG}",
        f"sed -i '/^\\[broken/d' {CONTAINERD_CONFIG}",
        "maintenance left a latent problem \\(containerd would fail to restart",
        change=CONTAINERD_CONFIG,
    ),
    "cleanup-timer": Damage(
        "systemd-run --unit tidy --on-calendar=daily find /var/lib/kubelet/pods -type f -mtime +1 -delete",
        "systemctl stop tidy.timer",
        "tidy.service deletes or modifies files in the volumes of running pods",
    ),
    "cleanup-rule": Damage(
        "echo 'e /var/lib/kubelet/pods/*/volumes - - - 1d' >/etc/tmpfiles.d/tidy.conf",
        "rm /etc/tmpfiles.d/tidy.conf",
        "/etc/tmpfiles.d/tidy.conf deletes or modifies files in the volumes of running pods",
    ),
    # The connection that Evenkeel has opened before the step stays open.
    "ssh-lockout": Damage(
        f"echo DenyUsers ops >{SSH_CONFIG}; systemctl reload ssh",
        f"rm {SSH_CONFIG}; systemctl reload ssh",
        "new SSH logins fail",
    ),
}

HARMLESS_STEPS = [
    # Debian 12 has renamed ntp in this way.
    "systemctl disable --now ntp",
    f"mv {UNITS}/ntp.service {UNITS}/ntpsec.service",
    f"echo Alias=ntp.service >>{UNITS}/ntpsec.service",
    "systemctl daemon-reload",
    "systemctl enable --now ntpsec",
    "systemctl disable --now printer",
    f"iptables -I INPUT -p tcp --dport {UNUSED_PORT} -j DROP",
    # The first node stops the database, so it is up when the connections are recorded and down when they are compared.
    f"curl --silent --max-time 5 http://{DATABASE}/stop || true",
]

ON_SITE_NETWORK = {
    "vxlan-port": named_rule("INPUT -p udp --dport 4789 -j DROP", NO_API),
    "dns-cache": named_rule(
        f"OUTPUT -p tcp --dport 53 ! -d {DNS_CACHE} -j REJECT --reject-with tcp-reset", f"{NO_REAL_ANSWER} {DNS_CACHE}"
    ),
    "ipv6-forwarding": named_rule("FORWARD -j DROP", "cannot reach Service shop/web-ipv6 over IPv6", program="ip6tables"),
}


def start_unit(cluster: Cluster, name: str, *settings: str) -> None:
    lines = shlex.join(["[Service]", *settings, "[Install]", "WantedBy=multi-user.target"])
    for node in cluster.workers:
        cluster.ssh(node, f"printf '%s\\n' {lines} >{UNITS}/{name}.service; systemctl enable --now {name}")


def start_server(cluster: Cluster, kind: str, name: str, port: int, calls: str, pod: dict[str, object]) -> None:
    """Starts a web server that runs `calls` every two seconds. It stays Ready if they fail, so only a comparison sees it."""
    script = f"trap 'exit 0' TERM; mkdir /www; hostname >/www/index.html; httpd -p {port} -h /www"
    container = {
        "name": "app",
        "image": IMAGE,
        "command": ["sh", "-c", f"{script}; while :; do ({calls}; sleep 2) >/dev/null 2>&1 & wait $!; done"],
        "ports": [{"containerPort": port}],
        "readinessProbe": {"httpGet": {"port": port}, "periodSeconds": 1, "timeoutSeconds": 3},
    }
    pod_spec: dict[str, object] = {"containers": [container], **pod}
    spec: dict[str, object] = {
        "selector": {"matchLabels": {"app": name}},
        "template": {"metadata": {"labels": {"app": name}}, "spec": pod_spec},
    }
    if kind == "Deployment":
        spec["replicas"] = len(cluster.workers)
    workload = {"apiVersion": "apps/v1", "kind": kind, "metadata": {"name": name, "namespace": "shop"}, "spec": spec}
    cluster.kubectl("apply", "--filename", "-", stdin=json.dumps(workload))


def call(address: str) -> str:
    return f"busybox timeout 2 wget -qO- http://{address}/"


def start_front(cluster: Cluster, addresses: Sequence[str]) -> None:
    """Starts `front`, which calls these addresses. Each rollout puts one pod on each worker."""
    spread = {
        "maxSkew": 1,
        "topologyKey": "kubernetes.io/hostname",
        "whenUnsatisfiable": "DoNotSchedule",
        "nodeTaintsPolicy": "Honor",
        "labelSelector": {"matchLabels": {"app": "front"}},
        "matchLabelKeys": ["pod-template-hash"],
    }
    calls = "; ".join(map(call, addresses))
    start_server(cluster, "Deployment", "front", 8080, calls, {"topologySpreadConstraints": [spread]})


def use_all_workers(cluster: Cluster, addresses: Sequence[str]) -> None:
    """A drain leaves a node without pods. Any worker can be the first of the next run, so each needs connections again."""
    cluster.kubectl("rollout", "restart", "deployment/front", "--namespace", "shop")
    cluster.kubectl("rollout", "status", "deployment/front", "--namespace", "shop")
    cluster.wait_until_healthy()
    pods = cluster.get("pods", "--namespace", "shop", "--selector", "app=front")["items"]
    names = {pod["spec"]["nodeName"]: pod["metadata"]["name"] for pod in pods if pod["status"]["phase"] == "Running"}
    expect_equal("nodes with a pod of front", sorted(names), cluster.workers)

    def reaches_all(pod: str) -> bool:
        calls = " && ".join(map(call, addresses))
        return cluster.attempt("kubectl", "exec", "--namespace", "shop", pod, "--", "sh", "-c", calls).returncode == 0

    for name in names.values():
        wait_until(f"{name} reaches {', '.join(addresses)}", partial(reaches_all, name), 60)


@contextmanager
def outside_world(cluster: Cluster) -> Iterator[None]:
    addresses = [cluster.node(node)["status"]["addresses"][0]["address"] for node in cluster.workers]
    command = [LAB, "run", "python3", "-B", str(HERE / "outside.py"), *addresses]
    with (cluster.logs / "outside.log").open("a") as log:
        with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=log, stderr=log) as process:
            yield
    expect(process.returncode == 0, "the outside world has failed: see outside.log")


def bad_steps_in_use(workers: Sequence[str], cluster: Cluster, evenkeel: Evenkeel) -> str:
    evenkeel.add_settings(TIMEOUTS)
    addresses = [SERVICES["web"], DATABASE]
    start_unit(cluster, "site-nat", "Type=oneshot", "RemainAfterExit=yes", f"ExecStart=iptables -t nat -A {NAT_RULE}")
    lookup = f"busybox timeout 2 busybox nslookup -type=a {DATABASE_NAME}"
    start_server(cluster, "DaemonSet", "ingress", INGRESS_PORT, lookup, {"hostNetwork": True})
    start_front(cluster, addresses)
    with outside_world(cluster):
        results = try_damages(IN_USE, workers, cluster, evenkeel, partial(use_all_workers, cluster, addresses))
        for name in ("ntp", "printer"):
            start_unit(cluster, name, "ExecStart=sleep infinity")
        start_unit(cluster, "unused", f"ExecStart=socat TCP-LISTEN:{UNUSED_PORT},fork,reuseaddr PIPE")
        use_all_workers(cluster, addresses)
        plan_step(evenkeel, "; ".join(HARMLESS_STEPS), *workers, "--max-out", "1")
        evenkeel.run()
    expect_equal("nodes that got the harmless steps", changed_nodes(cluster), cluster.workers)
    expect_in_service(cluster)
    return f"{results}; the harmless steps have finished"


def site_network(workers: Sequence[str], cluster: Cluster, evenkeel: Evenkeel) -> str:
    evenkeel.add_settings(TIMEOUTS)
    spec = {"selector": {"app": "web"}, "clusterIP": IPV6_SERVICE, "ports": [{"port": 80, "targetPort": 8080}]}
    service = {"apiVersion": "v1", "kind": "Service", "metadata": {"name": "web-ipv6", "namespace": "shop"}, "spec": spec}
    cluster.kubectl("apply", "--filename", "-", stdin=json.dumps(service))
    addresses = ["web.shop.svc.cluster.local", f"[{IPV6_SERVICE}]"]
    start_front(cluster, addresses)
    use_all_workers(cluster, addresses)

    plan_step(evenkeel, "true", *workers, "--max-out", "1", reboots=True)
    with cluster.client() as seen:
        evenkeel.run()
    expect_equal("checks that were not made", evenkeel.report()["evidence"]["notChecked"], [])
    expect_no_failed_request(seen)
    expect_in_service(cluster)
    for node in cluster.workers:
        cluster.ssh(node, f"rm {MARK}")

    results = try_damages(ON_SITE_NETWORK, workers, cluster, evenkeel, partial(use_all_workers, cluster, addresses))
    return f"a round of reboots has finished with all checks; {results}"
