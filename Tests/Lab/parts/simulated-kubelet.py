"""Plays the kubelet of one node through the real API, and runs no containers.

Like a kubelet, and at its default intervals, it registers the Node once, renews the Lease, reports the node's status, starts
and stops the pods that are bound to the node, performs their HTTP readiness probes, and deletes pods that have stopped.
It has no admission, volumes, init containers, restarts or other probes. A container never ends by itself.
"""

import argparse
import http.client
import itertools
import json
import logging
import ssl
import threading
import time
import urllib.error
import urllib.request
from collections.abc import Callable, Iterator
from datetime import UTC, datetime
from typing import Any

Object = dict[str, Any]
log = logging.getLogger("kubelet")

# The defaults of KubeletConfiguration, in seconds.
NODE_STATUS_UPDATE_FREQUENCY = 10
NODE_STATUS_REPORT_FREQUENCY = 300
NODE_LEASE_DURATION = 40

START_SECONDS = 1.0
# A container uses its whole grace period to stop, but not more than this.
LONGEST_STOP_SECONDS = 3
RETRY_SECONDS = 1.0
EXIT_CODE_OF_SIGTERM = 143

CAPACITY = {"cpu": "1", "memory": "3840Mi", "pods": "110"}
SANDBOX_IMAGE = "registry.k8s.io/pause:3.10"
NODE_CONDITIONS = {
    "MemoryPressure": ("False", "KubeletHasSufficientMemory"),
    "DiskPressure": ("False", "KubeletHasNoDiskPressure"),
    "PIDPressure": ("False", "KubeletHasSufficientPID"),
    "Ready": ("True", "KubeletReady"),
}
REQUEST_ERRORS = (OSError, http.client.HTTPException, json.JSONDecodeError)


def timestamp() -> str:
    return datetime.now(UTC).strftime("%Y-%m-%dT%H:%M:%SZ")


def condition(status: Object, kind: str) -> Object:
    return next((each for each in status.get("conditions", []) if each["type"] == kind), {})


def new_condition(old_status: Object, kind: str, value: str, reason: str | None) -> Object:
    old = condition(old_status, kind)
    since = old.get("lastTransitionTime") if old.get("status") == value else timestamp()
    return {"type": kind, "status": value, "reason": reason, "message": None, "lastTransitionTime": since}


def repeat(action: Callable[[], None], seconds: float) -> None:
    """Calls the action for ever. Tests stop and restart the API server, so a failed request is only logged."""
    while True:
        try:
            action()
            time.sleep(seconds)
        except REQUEST_ERRORS as error:
            log.warning("%s: %s", action.__name__, error)
            time.sleep(RETRY_SECONDS)


class API:
    def __init__(self, server: str, pki: str) -> None:
        self.server = server
        context = ssl.create_default_context(cafile=f"{pki}/ca.crt")
        context.load_cert_chain(f"{pki}/admin.crt", f"{pki}/admin.key")
        self.opener = urllib.request.build_opener(
            urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=context)
        )

    def lines(self, method: str, path: str, body: Object | None, timeout: float) -> Iterator[bytes]:
        content = "application/strategic-merge-patch+json" if method == "PATCH" else "application/json"
        # The tests identify the kubelets' requests in the audit log by this User-Agent.
        headers = {"Content-Type": content, "User-Agent": "simulated-kubelet"}
        data = None if body is None else json.dumps(body).encode()
        request = urllib.request.Request(self.server + path, data, headers, method=method)
        with self.opener.open(request, timeout=timeout) as response:
            yield from response

    def request(self, method: str, path: str, body: Object | None = None) -> Object:
        answer: Object = json.loads(b"".join(self.lines(method, path, body, timeout=10)))
        return answer

    def watch(self, path: str, version: str) -> Iterator[Object]:
        query = f"&watch=1&timeoutSeconds=300&resourceVersion={version}"
        return map(json.loads, self.lines("GET", path + query, None, timeout=330))


class Node:
    """Keeps the Node object and its Lease."""

    def __init__(self, api: API, options: argparse.Namespace) -> None:
        self.api = api
        self.name: str = options.name
        self.address: str = options.address
        self.version: str = options.version
        self.labels: dict[str, str] = json.loads(options.labels)
        self.taints: list[Object] = json.loads(options.taints)
        self.path = f"/api/v1/nodes/{self.name}"
        self.images = {SANDBOX_IMAGE}
        self.reported_at = time.monotonic()

    def register(self) -> None:
        labels = {"kubernetes.io/hostname": self.name, "kubernetes.io/os": "linux", "kubernetes.io/arch": "amd64"}
        metadata = {"name": self.name, "labels": labels | self.labels}
        node = {"metadata": metadata, "spec": {"taints": self.taints}, "status": self.status({})}
        self.api.request("POST", "/api/v1/nodes", node)

    def status(self, old: Object) -> Object:
        return {
            "capacity": CAPACITY,
            "allocatable": CAPACITY,
            "addresses": [{"type": "InternalIP", "address": self.address}, {"type": "Hostname", "address": self.name}],
            # All nodes share one machine, so they report no machineID and no bootID.
            "nodeInfo": {
                "kubeletVersion": self.version,
                "containerRuntimeVersion": "simulated://1.0.0",
                "operatingSystem": "linux",
                "architecture": "amd64",
            },
            "images": [{"names": [image], "sizeBytes": 1_000_000} for image in sorted(self.images)],
            "conditions": [
                new_condition(old, kind, value, reason) | {"lastHeartbeatTime": timestamp()}
                for kind, (value, reason) in NODE_CONDITIONS.items()
            ],
        }

    def report_status(self) -> None:
        old = self.api.request("GET", self.path)["status"]
        new = self.status(old)
        is_same = old.get("images") == new["images"] and all(
            condition(old, kind).get("status") == value for kind, (value, _) in NODE_CONDITIONS.items()
        )
        if not is_same or time.monotonic() - self.reported_at >= NODE_STATUS_REPORT_FREQUENCY:
            self.api.request("PATCH", f"{self.path}/status", {"status": new})
            self.reported_at = time.monotonic()

    def renew_lease(self) -> None:
        leases = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases"
        now = datetime.now(UTC).strftime("%Y-%m-%dT%H:%M:%S.%fZ")
        spec = {"holderIdentity": self.name, "leaseDurationSeconds": NODE_LEASE_DURATION, "renewTime": now}
        try:
            self.api.request("PATCH", f"{leases}/{self.name}", {"spec": spec})
        except urllib.error.HTTPError as error:
            if error.code != http.HTTPStatus.NOT_FOUND:
                raise
            self.api.request("POST", leases, {"metadata": {"name": self.name}, "spec": spec})


class ReadinessProbe:
    """The `httpGet` probe of one container. It must name a `host`, because no server listens at a pod's address."""

    def __init__(self, spec: Object, started_at: float) -> None:
        self.spec = spec
        self.due_at: float = started_at + spec.get("initialDelaySeconds", 0)
        self.failures = 0
        self.is_ready = False

    def run_if_due(self) -> None:
        if time.monotonic() < self.due_at:
            return
        self.due_at = time.monotonic() + self.spec["periodSeconds"]
        if self.succeeds():
            self.failures, self.is_ready = 0, True
        else:
            self.failures += 1
            self.is_ready = self.is_ready and self.failures < self.spec["failureThreshold"]

    def succeeds(self) -> bool:
        target = self.spec["httpGet"]
        connection = http.client.HTTPConnection(target["host"], target["port"], timeout=self.spec["timeoutSeconds"])
        try:
            connection.request("GET", target["path"])
            return connection.getresponse().status < http.HTTPStatus.BAD_REQUEST
        except REQUEST_ERRORS:
            return False
        finally:
            connection.close()


class PodWorker(threading.Thread):
    """Takes one pod from its binding to its deletion."""

    def __init__(self, node: Node, pod: Object, address: str) -> None:
        super().__init__(daemon=True)
        self.node = node
        self.pod = pod
        self.address = node.address if pod["spec"].get("hostNetwork") else address
        self.path = "/api/v1/namespaces/{namespace}/pods/{name}".format(**pod["metadata"])
        self.changed = threading.Event()
        self.is_gone = False
        self.start_at = time.monotonic() + START_SECONDS
        self.stop_at: float | None = None
        self.probes = {
            container["name"]: ReadinessProbe(container["readinessProbe"], self.start_at)
            for container in pod["spec"]["containers"]
            if "readinessProbe" in container
        }
        self.accepted, self.started, self.finished = timestamp(), "", ""

    def update(self, pod: Object) -> None:
        self.pod = pod
        self.changed.set()

    def forget(self) -> None:
        self.is_gone = True
        self.changed.set()

    def run(self) -> None:
        while not self.is_gone:
            self.changed.clear()
            try:
                self.sync(self.pod)
                self.changed.wait(self.seconds_to_next_event())
            except REQUEST_ERRORS as error:
                log.warning("%s: %s", self.path, error)
                self.changed.wait(RETRY_SECONDS)

    def seconds_to_next_event(self) -> float | None:
        if self.finished:
            return None
        times = [probe.due_at for probe in self.probes.values()] if self.started else [self.start_at]
        if self.stop_at is not None:
            times.append(self.stop_at)
        return max(0, min(times) - time.monotonic()) if times else None

    def sync(self, pod: Object) -> None:
        metadata = pod["metadata"]
        self.advance(pod)
        status = self.status(pod)
        # This also restores readiness after the node controller has marked the pods of an unreachable node as not
        # ready.
        if self.summary(status) != self.summary(pod["status"]):
            patch = {"metadata": {"resourceVersion": metadata["resourceVersion"]}, "status": status}
            self.node.api.request("PATCH", f"{self.path}/status", patch)
        # A pod with a finalizer stays after this request, with a grace period of 0.
        if self.finished and metadata.get("deletionGracePeriodSeconds"):
            options = {"gracePeriodSeconds": 0, "preconditions": {"uid": metadata["uid"]}}
            self.node.api.request("DELETE", self.path, options)

    def advance(self, pod: Object) -> None:
        if self.finished:
            return
        now = time.monotonic()
        if "deletionTimestamp" in pod["metadata"] and self.stop_at is None:
            grace = pod["metadata"]["deletionGracePeriodSeconds"] if self.started else 0
            self.stop_at = now + min(grace, LONGEST_STOP_SECONDS)
        if pod["status"]["phase"] in ("Succeeded", "Failed") or (self.stop_at is not None and now >= self.stop_at):
            self.finished = timestamp()
        elif now >= self.start_at:
            self.started = self.started or timestamp()
            self.node.images = self.node.images | {container["image"] for container in pod["spec"]["containers"]}
            for probe in self.probes.values():
                probe.run_if_due()

    def phase(self, pod: Object) -> str:
        old: str = pod["status"]["phase"]
        if old in ("Succeeded", "Failed"):
            return old
        # Since 1.27 the kubelet gives a deleted pod a terminal phase before it removes the pod.
        if self.finished and int(self.node.version.split(".")[1]) >= 27:
            return "Failed"
        return "Running" if self.started else "Pending"

    def container_status(self, container: Object, phase: str) -> Object:
        state: Object
        if self.finished:
            code, reason = (0, "Completed") if phase == "Succeeded" else (EXIT_CODE_OF_SIGTERM, "Error")
            state = {"terminated": {"exitCode": code, "reason": reason, "finishedAt": self.finished}}
        elif self.started:
            state = {"running": {"startedAt": self.started}}
        else:
            state = {"waiting": {"reason": "ContainerCreating"}}
        is_running = "running" in state
        probe = self.probes.get(container["name"])
        return {
            "name": container["name"],
            "image": container["image"],
            "imageID": "",
            "restartCount": 0,
            "state": state,
            "started": is_running,
            "ready": is_running and (probe is None or probe.is_ready),
        }

    def status(self, pod: Object) -> Object:
        phase = self.phase(pod)
        containers = [self.container_status(container, phase) for container in pod["spec"]["containers"]]
        ready = ("True", None) if all(each["ready"] for each in containers) else ("False", "ContainersNotReady")
        done = ("True", None)
        conditions = {"PodScheduled": done, "Initialized": done, "ContainersReady": ready, "Ready": ready}
        status = {
            "phase": phase,
            "hostIP": self.node.address,
            "startTime": self.accepted,
            "containerStatuses": containers,
            "conditions": [new_condition(pod["status"], kind, *value) for kind, value in conditions.items()],
        }
        return status | {"podIP": self.address, "podIPs": [{"ip": self.address}]} if self.started else status

    @staticmethod
    def summary(status: Object) -> list[object]:
        states = [(list(each["state"]), each["ready"]) for each in status.get("containerStatuses", [])]
        return [status["phase"], condition(status, "Ready").get("status"), states]


class Pods:
    """Watches the pods that are bound to the node, and keeps a worker for each."""

    def __init__(self, node: Node) -> None:
        self.node = node
        self.workers: dict[str, PodWorker] = {}
        # Each node has a /16 for its pods, named after the last byte of its own address.
        network = 100 + int(node.address.rpartition(".")[2])
        self.addresses = itertools.cycle(f"10.{network}.{high}.{low}" for high in range(256) for low in range(2, 255))

    def list_and_watch(self) -> None:
        path = f"/api/v1/pods?fieldSelector=spec.nodeName%3D{self.node.name}"
        pods = self.node.api.request("GET", path)
        for uid in self.workers.keys() - {pod["metadata"]["uid"] for pod in pods["items"]}:
            self.workers.pop(uid).forget()
        for pod in pods["items"]:
            self.update(pod)
        for event in self.node.api.watch(path, pods["metadata"]["resourceVersion"]):
            if event["type"] == "ERROR":
                log.warning("the watch has ended: %s", event["object"]["message"])
                return
            if event["type"] == "DELETED":
                self.workers.pop(event["object"]["metadata"]["uid"]).forget()
            else:
                self.update(event["object"])

    def update(self, pod: Object) -> None:
        uid = pod["metadata"]["uid"]
        if uid in self.workers:
            self.workers[uid].update(pod)
        else:
            self.workers[uid] = PodWorker(self.node, pod, next(self.addresses))
            self.workers[uid].start()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--name", required=True)
    parser.add_argument("--address", required=True, help="the node's InternalIP")
    parser.add_argument("--version", required=True, help="the kubelet version to report, as v1.34.3")
    parser.add_argument("--labels", required=True, help="a JSON object")
    parser.add_argument("--taints", required=True, help="a JSON list")
    parser.add_argument("--server", required=True, help="the API server's URL")
    parser.add_argument("--pki", required=True, help="the folder with ca.crt, admin.crt and admin.key")
    options = parser.parse_args()
    logging.basicConfig(format="%(asctime)s %(message)s")

    node = Node(API(options.server, options.pki), options)
    node.register()
    threading.Thread(target=repeat, args=(node.renew_lease, NODE_LEASE_DURATION / 4), daemon=True).start()
    threading.Thread(target=repeat, args=(node.report_status, NODE_STATUS_UPDATE_FREQUENCY), daemon=True).start()
    repeat(Pods(node).list_and_watch, RETRY_SECONDS)


if __name__ == "__main__":
    main()
