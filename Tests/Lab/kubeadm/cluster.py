"""The lab's cluster, as its administrator sees it."""

import json
import os
import shlex
import shutil
import subprocess
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from client import SERVICES, Observation

HERE = Path(__file__).resolve().parent
PROJECT = HERE.parents[2]
LAB = str(HERE / "lab.sh")


class CaseError(Exception):
    """A command has failed, or the cluster is not as a case expects it."""


def lab_folder() -> Path:
    script = f'. {shlex.quote(str(HERE / "folders.sh"))}; echo "$lab"'
    return Path(subprocess.check_output(["bash", "-c", script], text=True).strip())


def wait_until(what: str, condition: Callable[[], bool], seconds: float = 120) -> None:
    end = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > end:
            raise CaseError(f"timeout after {seconds} s of waiting until {what}")
        time.sleep(0.5)


@dataclass(frozen=True)
class Shape:
    control_planes: int
    workers: int
    # The cluster starts with the first version. The nodes have the packages of all versions.
    versions: tuple[str, ...]
    has_workloads: bool = True
    # Plain files in place of packages, and etcd as a service on the control-plane nodes and on the machine etcd-1.
    has_kubespray_layout: bool = False
    # The API server records what audit-policy.yaml selects. This needs a cluster with one control-plane node.
    has_audit_log: bool = False
    # The options of `lab.sh up` for the pod network.
    network: tuple[str, ...] = ()


class Cluster:
    def __init__(self, shape: Shape, logs: Path) -> None:
        self.shape = shape
        # The folder for the logs of the present case.
        self.logs = logs
        self.folder = lab_folder() / "cluster"
        self.control_planes = [f"cp-{index + 1}" for index in range(shape.control_planes)]
        self.workers = [f"worker-{index + 1}" for index in range(shape.workers)]
        self.nodes = self.control_planes + self.workers
        # The machines that are no Nodes.
        self.machines = ["etcd-1"] if shape.has_kubespray_layout else []

    def start(self) -> None:
        flags = ["--audit-log"] if self.shape.has_audit_log else []
        flags += ["--kubespray-layout"] if self.shape.has_kubespray_layout else []
        flags += self.shape.network
        command = [LAB, "up", *flags, str(self.shape.control_planes), str(self.shape.workers), *self.shape.versions]
        with (self.logs / "lab.log").open("w") as log:
            code = subprocess.call(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log, timeout=900)
        if code != 0:
            raise CaseError("the cluster did not start: see lab.log and the logs of the nodes")
        if self.shape.has_workloads:
            self.kubectl("apply", "--filename", "-", stdin=self.run(str(HERE / "workloads.sh")))
        self.wait_until_healthy()

    def attempt(self, *command: str, stdin: str = "", seconds: float = 120) -> subprocess.CompletedProcess[str]:
        """Runs a command on the operator's machine, and records it."""
        result = subprocess.run(
            [LAB, "run", *command], input=stdin, capture_output=True, text=True, timeout=seconds, check=False
        )
        with (self.logs / "commands.log").open("a") as log:
            log.write(f"{time.strftime('%T')} {shlex.join(command)}: exit code {result.returncode}\n{result.stderr}")
        return result

    def run(self, *command: str, stdin: str = "") -> str:
        result = self.attempt(*command, stdin=stdin)
        if result.returncode != 0:
            raise CaseError(f"{shlex.join(command)}: exit code {result.returncode}: {result.stderr.strip()}")
        return result.stdout

    def ssh(self, node: str, script: str) -> str:
        return self.run("ssh", "-F", str(self.folder / "ssh_config"), node, f"set -e; {script}")

    def kubectl(self, *arguments: str, stdin: str = "") -> str:
        return self.run("kubectl", "--request-timeout=30s", *arguments, stdin=stdin)

    def get(self, *arguments: str) -> Any:
        return json.loads(self.kubectl("get", *arguments, "--output", "json"))

    def node(self, name: str) -> Any:
        return self.get("node", name)

    def is_cordoned(self, name: str) -> bool:
        return bool(self.node(name)["spec"].get("unschedulable"))

    def boot_id(self, name: str) -> str:
        return self.ssh(name, "cat /proc/sys/kernel/random/boot_id")

    def is_api_ready(self) -> bool:
        return self.attempt("kubectl", "get", "--raw", "/readyz", "--request-timeout=2s").returncode == 0

    def wait_until_healthy(self) -> None:
        """Waits until all nodes and pods are Ready, and the Services answer."""

        def is_ready(item: Any) -> bool:
            if item["kind"] in ("Deployment", "StatefulSet"):
                return bool(item["status"].get("readyReplicas") == item["spec"]["replicas"])
            if item["status"].get("phase") == "Succeeded":
                return True
            conditions = {each["type"]: each["status"] for each in item["status"].get("conditions", [])}
            return conditions.get("Ready") == "True" and "deletionTimestamp" not in item["metadata"]

        def is_healthy() -> bool:
            kinds = "nodes,pods,deployments,statefulsets"
            return self.is_api_ready() and all(map(is_ready, self.get(kinds, "--all-namespaces")["items"]))

        wait_until("all nodes and pods are Ready", is_healthy, 240)
        if self.shape.has_workloads:
            self.wait_until_services_answer()

    def wait_until_services_answer(self, times: int = 1) -> None:
        script = f"import client, sys; sys.exit(any(map(client.request_error, {list(SERVICES.values()) * times})))"
        command = ["env", f"PYTHONPATH={HERE}", "python3", "-B", "-c", script]
        wait_until("all Services answer", lambda: self.attempt(*command).returncode == 0)

    def grant(self, files: Sequence[Path]) -> None:
        """Leaves the user `evenkeel` with the rights of these files, and no others."""
        for binding in self.get("clusterrolebindings,rolebindings", "--all-namespaces")["items"]:
            if any(subject["name"] == "evenkeel" for subject in binding.get("subjects", [])):
                metadata = binding["metadata"]
                self.kubectl("delete", binding["kind"], metadata["name"], "-n", metadata.get("namespace", "default"))
        for file in files:
            self.kubectl("apply", "--filename", str(file))

    @contextmanager
    def client(self) -> Iterator[Observation]:
        """Runs client.py during the block. The value has its results when the block has ended."""
        seen: Observation = {"services": {}, "nodes": []}
        with (self.logs / "client.log").open("a") as log:
            command = [LAB, "run", "python3", str(HERE / "client.py")]
            process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log, text=True)
            try:
                yield seen
            finally:
                output, _ = process.communicate(timeout=30)
                log.write(output + os.linesep)
        if process.returncode != 0:
            raise CaseError("the client has failed: see client.log")
        seen.update(json.loads(output))

    def save_diagnostics(self) -> None:
        """Saves what can still be read of a cluster that may be broken. Errors go into the files."""
        for file in [*self.folder.glob("*.log"), *self.folder.glob("nodes/*/*.log")]:
            shutil.copy(file, self.logs / "-".join(file.relative_to(self.folder).parts))
        kubectl = [LAB, "run", "kubectl", "--request-timeout=10s"]
        commands = {
            "objects": [*kubectl, "get", "nodes,pods", "--all-namespaces", "--output", "wide"],
            "events": [*kubectl, "events", "--all-namespaces"],
            "nodes": [*kubectl, "describe", "nodes"],
        }
        for node in self.nodes + self.machines:
            commands[f"{node}-journal"] = [LAB, "ssh", node, "journalctl --no-pager"]
            commands[f"{node}-pods"] = [LAB, "ssh", node, "tail -n 200 /var/log/pods/kube-system_*/*/*.log"]
        for name, command in commands.items():
            with (self.logs / f"{name}.log").open("w") as log:
                subprocess.call(["timeout", "20", *command], stdin=subprocess.DEVNULL, stdout=log, stderr=log)
