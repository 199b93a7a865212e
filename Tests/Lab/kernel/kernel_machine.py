"""The machine of vm.sh as a Node, and Evenkeel's commands for it."""

import hashlib
import json
import os
import re
import shutil
import ssl
import subprocess
import threading
import time
import urllib.error
import urllib.request
from collections.abc import Callable
from pathlib import Path
from typing import Any

VM = Path(__file__).parent / "vm.sh"
FOLDER = Path(os.environ["EVENKEEL_VM"])
OLD, NEW = (FOLDER / "kernels").read_text().split()
TLS = ssl.create_default_context(cafile=FOLDER / "api/apiserver.crt")


def api(method: str, path: str, body: object = None) -> Any:
    """Returns an empty object if the path does not exist."""
    kind = "merge-patch+json" if method == "PATCH" else "json"
    headers = {"Authorization": "Bearer lab", "Content-Type": f"application/{kind}"}
    data = json.dumps(body).encode() if body else None
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=TLS))
    try:
        return json.load(opener.open(urllib.request.Request(f"https://10.78.0.1:6443/{path}", data, headers, method=method)))
    except urllib.error.HTTPError as error:
        if error.code != 404:
            raise
        return {}


def wait_until(what: str, condition: Callable[[], object], seconds: int = 600) -> None:
    deadline = time.monotonic() + seconds
    while not condition():
        assert time.monotonic() < deadline, f"timeout: {what}"
        time.sleep(1)


class Machine:
    """A fresh copy of a saved state. In `installed`, apt has installed the new kernel. In `unpatched`, it offers it."""

    def __init__(self, name: str, state: str = "installed", number: int = 1, has_secure_boot: bool = False) -> None:
        self.state, self.folder, self.number = state, FOLDER / "logs" / name, number
        self.node, self.path = f"vm-{number}", f"api/v1/nodes/vm-{number}"
        self.environment = os.environ | {"VM_NUMBER": str(number), "SECURE_BOOT": "yes" if has_secure_boot else "no"}
        self.stop = threading.Event()
        self.kubelet = threading.Thread(target=self.act_as_kubelet, daemon=True)

    def vm(self, *arguments: str) -> None:
        subprocess.run([VM, *arguments], check=True, env=self.environment)

    def report_status(self, ready: str, **status: object) -> None:
        condition = {"type": "Ready", "status": ready, "lastHeartbeatTime": time.strftime("%FT%TZ", time.gmtime())}
        api("PATCH", f"{self.path}/status", {"status": status | {"conditions": [condition]}})

    def act_as_kubelet(self) -> None:
        """The node is Ready while the machine keeps an SSH login, and each pod starts."""
        command = [str(VM), "ssh", "echo $(cat /proc/sys/kernel/random/boot_id /etc/machine-id; uname -r); exec cat"]
        pipe = subprocess.PIPE
        while not self.stop.wait(1):
            with subprocess.Popen(command, stdin=pipe, stdout=pipe, stderr=subprocess.DEVNULL, text=True, env=self.environment) as login:
                assert login.stdout
                info = dict(zip(("bootID", "machineID", "kernelVersion"), login.stdout.readline().split()))
                info |= {"kubeletVersion": "v1.34.3", "operatingSystem": "linux", "osImage": "Debian GNU/Linux 12 (bookworm)"}
                while "bootID" in info and login.poll() is None and not self.stop.is_set():
                    self.report_status("True", nodeInfo=info)
                    self.start_and_delete_pods()
                    self.stop.wait(1)
            self.report_status("Unknown")

    def start_and_delete_pods(self) -> None:
        for pod in api("GET", f"api/v1/pods?fieldSelector=spec.nodeName={self.node}")["items"]:
            path = "api/v1/namespaces/{namespace}/pods/{name}".format(**pod["metadata"])
            if "deletionTimestamp" in pod["metadata"]:
                api("DELETE", f"{path}?gracePeriodSeconds=0")
            else:
                api("PATCH", f"{path}/status", {"status": {"phase": "Running", "podIP": f"10.89.3{self.number}.2"}})

    def __enter__(self) -> "Machine":
        shutil.rmtree(self.folder, ignore_errors=True)
        self.folder.mkdir(parents=True)
        self.add_settings(f"ssh: {{user: ops, identity: {FOLDER}/id_ed25519, knownHosts: {FOLDER}/known_hosts}}")
        self.add_settings("timeouts: {nodeReady: 40s}")
        self.vm("up", self.state)
        for path in ("api/v1/namespaces/kube-system/configmaps/evenkeel-campaign",
                     "apis/coordination.k8s.io/v1/namespaces/kube-system/leases/evenkeel"):
            api("DELETE", path)
        status = {
            "capacity": {"cpu": "1", "memory": "700Mi", "pods": "110"},
            "addresses": [{"type": "InternalIP", "address": f"10.78.0.3{self.number}"}],
            "images": [{"names": ["registry.k8s.io/pause:3.10"]}],
        }
        api("POST", "api/v1/nodes", {"metadata": {"name": self.node, "labels": {"kubernetes.io/os": "linux"}}, "status": status})
        self.kubelet.start()
        wait_until("the node is Ready", self.boot_id)
        return self

    def __exit__(self, *_: object) -> None:
        (self.folder / "console.log").write_text(self.console())
        self.stop.set()
        self.kubelet.join()
        api("DELETE", self.path)
        self.vm("down")

    def add_settings(self, text: str) -> None:
        with (self.folder / "evenkeel.yaml").open("a") as settings:
            print(text, file=settings)

    def ssh(self, script: str) -> str:
        """Runs as root, with the versions of the kernels in $old and $new."""
        text = f"old={OLD} new={NEW}; {{ {script}\n}} </dev/null"
        result = subprocess.run([VM, "ssh", "bash -e"], input=text, capture_output=True, text=True, env=self.environment)
        assert result.returncode == 0, f"{script}: {result.stderr}"
        return result.stdout.strip()

    def console(self) -> str:
        return (FOLDER / f"live-{self.number}/console.log").read_text(errors="replace")

    def boots(self) -> int:
        """Counts the starts of the firmware."""
        return self.console().count("BdsDxe: starting")

    def boot_id(self) -> str:
        return str(api("GET", self.path)["status"]["nodeInfo"]["bootID"])

    def kernel(self) -> str:
        return str(api("GET", self.path)["status"]["nodeInfo"]["kernelVersion"])

    def is_cordoned(self) -> bool:
        return bool(api("GET", self.path)["spec"].get("unschedulable"))

    def start(self, *arguments: str) -> subprocess.Popen[bytes]:
        with (self.folder / f"{arguments[0]}.log").open("w") as log:
            command = [os.environ["EVENKEEL_PROGRAM"], *arguments, "--state-dir", "state"]
            return subprocess.Popen(command, cwd=self.folder, stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def evenkeel(self, *arguments: str) -> tuple[int, str]:
        """Returns the exit code, and the output as one line."""
        code = self.start(*arguments).wait()
        return code, re.sub(r"\s+", " ", (self.folder / f"{arguments[0]}.log").read_text())

    def plan(self, *arguments: str, reboot_timeout: str = "") -> tuple[int, str]:
        playbook = "os-patch" if self.state.startswith("unpatched") else "kernel-reboot"
        if reboot_timeout:
            text = f"name: short\ndescription: a shorter wait\ninclude: [{playbook}.yaml]\nrebootTimeout: {reboot_timeout}\n"
            (self.folder / "short.yaml").write_text(text)
            playbook = "./short.yaml"
        return self.evenkeel("plan", "maintenance", "--playbook", playbook, "--save", "plan.json", *arguments)


def state_after(script: str, base: str = "installed") -> str:
    """Saves the machine after a slow change, and returns the name of that state."""
    name = f"{base}-{hashlib.sha256(script.encode()).hexdigest()[:8]}"
    if not (FOLDER / f"{name}.qcow2").exists():
        machine = Machine(name)
        machine.vm("up", base)
        machine.ssh(f"{script}\nsync")
        machine.vm("save", name)
    return name


def booted_state(base: str, number: int, has_secure_boot: bool) -> str:
    """Boots the old kernel of a state's disk as another machine, and returns the name of that machine's state."""
    name = f"{base}-{number}{'-secure' * has_secure_boot}"
    if not (FOLDER / f"{name}.qcow2").exists():
        identity = f"""sed -i 's/vm-1/vm-{number}/; s/0[.]31/0.3{number}/' /etc/hostname /etc/hosts /etc/systemd/network/*
            tr -d - </proc/sys/kernel/random/uuid >/etc/machine-id
            grub-reboot '1>Debian GNU/Linux, with Linux {OLD}'"""
        machine = Machine(name, number=number, has_secure_boot=has_secure_boot)
        machine.vm("boot", state_after(identity, base))
        machine.vm("save", name)
    return name
