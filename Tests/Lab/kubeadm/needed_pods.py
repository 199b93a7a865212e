"""The case about pods that others need, and about an image that only one node has.

worker-1 has the only pods of DNS, of a registry that has its own image, of a file server, and of that server's client.
worker-2 has a pod whose image no registry has.
"""

import json
import subprocess
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from typing import Any

from checks import expect, expect_equal, expect_in_service
from cluster import HERE, LAB, Cluster, wait_until
from evenkeel import Evenkeel

REGISTRY = "127.0.0.1:31999"
LAB_IMAGE, SERVED_IMAGE = "registry.k8s.io/lab/busybox:1", f"{REGISTRY}/lab/busybox:1"
LOST_IMAGE = "registry.k8s.io/lab/archive:1"
ADDRESSES = {
    "site/registry": "10.96.0.111",
    "site/files": "10.96.0.112",
    "site/reader": "10.96.0.113",
    "site/web": "10.96.0.114",
    "site/archive": "10.96.0.115",
    "kube-system/coredns": "10.96.0.10:53",
}
SERVE = "mkdir /www; hostname >/www/index.html; httpd -f -p 8080 -h /www & wait"
# The lab's kernel may lack NFS. This helper of mount(8) needs the server like the real one, but mounts a tmpfs.
MOUNT_NFS = """#!/bin/sh
curl --fail --silent --max-time 3 "http://${1%%:*}" >/dev/null && exec mount -t tmpfs nfs "$2"
"""
WAIVER = "image-unavailable site/archive until 2099-12-31: the archive may be down with its node"


def workload(name: str, image: str, script: str, replicas: int = 1, **spec: object) -> list[dict[str, Any]]:
    """Returns a Deployment and its Service."""
    metadata, labels = {"name": name, "namespace": "site"}, {"app": name}
    container: dict[str, object] = {
        "name": "app",
        "image": image,
        "command": ["sh", "-c", script],
        "readinessProbe": {"httpGet": {"port": 8080}, "periodSeconds": 1, "timeoutSeconds": 3},
    }
    if "volumes" in spec:
        container["volumeMounts"] = [{"name": "data", "mountPath": "/data"}]
    spec["containers"] = [container]
    template = {"metadata": {"labels": labels}, "spec": spec}
    port: dict[str, object] = {"port": 80, "targetPort": 8080}
    service: dict[str, object] = {"selector": labels, "clusterIP": ADDRESSES[f"site/{name}"], "ports": [port]}
    if name == "registry":
        service["type"], port["nodePort"] = "NodePort", int(REGISTRY.split(":")[1])
    deployment = {"replicas": replicas, "selector": {"matchLabels": labels}, "template": template}
    return [
        {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": metadata, "spec": deployment},
        {"apiVersion": "v1", "kind": "Service", "metadata": metadata, "spec": service},
    ]


def apply(cluster: Cluster, *objects: dict[str, Any]) -> None:
    manifest = json.dumps({"apiVersion": "v1", "kind": "List", "items": objects})
    cluster.kubectl("apply", "--filename", "-", stdin=manifest)


@contextmanager
def only_on(node: str, cluster: Cluster) -> Iterator[None]:
    """The pods that the block creates start on this node."""
    others = [name for name in cluster.nodes if name != node]
    cluster.kubectl("cordon", *others)
    yield
    cluster.wait_until_healthy()
    cluster.kubectl("uncordon", *others)


def give_image(cluster: Cluster, node: str, name: str) -> None:
    """Gives only this node an image of this name."""
    ctr = "ctr --namespace k8s.io images"
    cluster.ssh(node, f"{ctr} pull --hosts-dir /etc/containerd/certs.d {LAB_IMAGE}; {ctr} tag {LAB_IMAGE} {name}")


def install(cluster: Cluster) -> None:
    hosts = f"/etc/containerd/certs.d/{REGISTRY}"
    for node in cluster.workers:
        cluster.ssh(node, f"""mkdir {hosts}; echo 'server = "http://{REGISTRY}"' >{hosts}/hosts.toml""")
        cluster.ssh(node, f"cat >/sbin/mount.nfs <<'END'\n{MOUNT_NFS}END\nchmod +x /sbin/mount.nfs")
    give_image(cluster, "worker-1", SERVED_IMAGE)
    give_image(cluster, "worker-2", LOST_IMAGE)
    cluster.kubectl("create", "namespace", "site")
    login = (f"--docker-server={REGISTRY}", "--docker-username=lab", "--docker-password=lab")
    cluster.kubectl("--namespace", "site", "create", "secret", "docker-registry", "login", *login)
    quick = "trap 'exit 0' TERM"
    with only_on("worker-1", cluster):
        cluster.kubectl("--namespace", "kube-system", "scale", "deployment", "coredns", "--replicas=1")
        cluster.kubectl("--namespace", "kube-system", "delete", "pods", "--selector=k8s-app=kube-dns", "--now")
        # The registry pod passes each connection on to the lab's registry.
        forward = f"{quick}; busybox nc -ll -p 8080 -e busybox nc 10.78.0.1 80 & wait"
        apply(
            cluster,
            *workload("registry", SERVED_IMAGE, forward, imagePullSecrets=[{"name": "login"}]),
            *workload("files", LAB_IMAGE, f"{quick}; {SERVE}"),
        )
        cluster.wait_until_healthy()
        # Like a program that writes to a hard NFS mount, the reader can end only while its server answers.
        server = ADDRESSES["site/files"]
        flush = f"trap 'sleep 2; until wget -q -O /dev/null {server}; do sleep 1; done; exit 0' TERM"
        volumes = [{"name": "data", "nfs": {"server": server, "path": "/"}}]
        apply(
            cluster,
            *workload("reader", SERVED_IMAGE, f"{flush}; {SERVE}", volumes=volumes),
            *workload("web", SERVED_IMAGE, f"trap 'sleep 3; exit 0' TERM; {SERVE}", replicas=2),
        )
    with only_on("worker-2", cluster):
        apply(cluster, *workload("archive", LOST_IMAGE, f"{quick}; {SERVE}"))


@contextmanager
def client(cluster: Cluster) -> Iterator[dict[str, list[float]]]:
    """Runs needed_client.py during the block. Afterwards, the value has the outages of each workload that had one."""
    seen: dict[str, list[float]] = {}
    command = [LAB, "run", "python3", "-B", str(HERE / "needed_client.py"), *map("=".join, ADDRESSES.items())]
    with (cluster.logs / "client.log").open("a") as log:
        process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log, text=True)
        try:
            yield seen
        finally:
            output, _ = process.communicate(timeout=30)
    seen.update({name: outages for name, outages in json.loads(output).items() if outages})


def pods_of(cluster: Cluster, app: str) -> list[Any]:
    return list(cluster.get("pods", "--namespace", "site", "--selector", f"app={app}")["items"])


def planned_findings(evenkeel: Evenkeel) -> dict[str, set[str]]:
    """The rules of the saved plan's warnings, by workload."""
    rules: dict[str, set[str]] = {}
    for finding in json.loads((evenkeel.folder / "plan.json").read_text())["findings"]:
        if finding["severity"] == "warning" and "workload" in finding:
            rules.setdefault(finding["workload"].split()[-1], set()).add(finding["rule"])
    return rules


def expect_only_named_outages(cluster: Cluster, evenkeel: Evenkeel, seen: dict[str, list[float]]) -> str:
    expect_in_service(cluster)
    pull_pods = cluster.get("pods", "--all-namespaces", "--selector", "app.kubernetes.io/name=evenkeel-pull")["items"]
    expect_equal("pull pods that are left", pull_pods, [])
    expect_equal("outages that the plan did not name", set(seen) - set(planned_findings(evenkeel)), set())
    return ", ".join(f"{name} {sum(outages):.0f} s" for name, outages in sorted(seen.items()))


def pass_over_node(workers: Sequence[str], cluster: Cluster, evenkeel: Evenkeel) -> str:
    """Nothing in the cluster shows that the archive's image is lost. So only the pull can keep worker-2 in service."""
    boots = {node: cluster.boot_id(node) for node in cluster.workers}
    evenkeel.plan("maintenance", *workers, "--input", "FORCE=yes", playbook="kernel-reboot")
    rules = planned_findings(evenkeel)
    for name, rule in (
        ("kube-system/coredns", "dns-outage"),
        ("site/registry", "registry-outage"),
        ("site/registry", "image-unavailable"),
        ("site/files", "storage-outage"),
    ):
        expect(rule in rules.get(name, set()), f"the plan has no {rule} for {name}: {rules}")
    reader, files = (pods_of(cluster, app)[0]["metadata"]["name"] for app in ("reader", "files"))
    with client(cluster) as seen:
        code, log = evenkeel.attempt("run", "plan.json", "--verbose")
    expect(code != 0 and f"worker-1 cannot pull image {LOST_IMAGE}" in log, "the run does not name the lost image")
    expect_equal("rebooted", [node for node in boots if cluster.boot_id(node) != boots[node]], ["worker-1"])
    expect(0 < log.rfind(f"site/{reader}") < log.find(f"worker-1: evicting site/{files}"), "the file server left before its client")
    expect("site/archive" not in seen, "the archive was down")
    figures = expect_only_named_outages(cluster, evenkeel, seen)
    evenkeel.attempt("abort")
    code, log = evenkeel.attempt("drain", "worker-2")
    expect(code != 0 and LOST_IMAGE in log and not cluster.is_cordoned("worker-2"), "the drain has not refused")
    return figures


def wait_on_own_node(cluster: Cluster, evenkeel: Evenkeel) -> str:
    """Another pod fails to pull the image, so the plan blocks worker-2. With the waiver, the archive stays there."""

    def fails_to_pull() -> bool:
        return "ImagePull" in cluster.kubectl("get", "pod", "dump", "--namespace", "site", "--output", "json")

    overrides = json.dumps({"spec": {"nodeName": "worker-1"}})
    cluster.kubectl("run", "dump", "--namespace", "site", "--image", LOST_IMAGE, "--overrides", overrides)
    wait_until("the pod dump fails to pull", fails_to_pull)
    request = ("maintenance", "--selector", "kubernetes.io/hostname=worker-2", "--input", "FORCE=yes")
    code, output = evenkeel.attempt("plan", *request, "--playbook", "kernel-reboot")
    expect(code == 3 and LOST_IMAGE in output, f"the plan must name the image as an obstacle; its exit code is {code}")

    uid, boot = pods_of(cluster, "archive")[0]["metadata"]["uid"], cluster.boot_id("worker-2")
    evenkeel.plan(*request, "--waive", WAIVER, playbook="kernel-reboot")
    with client(cluster) as seen:
        evenkeel.run()
    expect(cluster.boot_id("worker-2") != boot, "worker-2 has not rebooted")
    expect_equal("pods of the archive", [pod["metadata"]["uid"] for pod in pods_of(cluster, "archive")], [uid])
    cluster.kubectl("delete", "pod", "dump", "--namespace", "site", "--now")
    return expect_only_named_outages(cluster, evenkeel, seen)


def needed_pods(workers: Sequence[str], cluster: Cluster, evenkeel: Evenkeel) -> str:
    install(cluster)
    first = pass_over_node(workers, cluster, evenkeel)
    return f"worker-2 passed over: {first}; then with the waiver: {wait_on_own_node(cluster, evenkeel)}"
