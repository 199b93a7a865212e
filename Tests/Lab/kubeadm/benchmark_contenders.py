"""The tools that the benchmark compares. Each gets the same workers, the same limit and the same step."""

import json
import os
import shutil
import signal
import subprocess
import time
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager, suppress
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from benchmark_cluster import KERNEL_PATCH, LIBRARY_PATCH, repair
from cluster import HERE, LAB, Cluster
from constants import WORKERS
from evenkeel import Evenkeel

REBOOT = "reboot"


@dataclass(frozen=True)
class Task:
    cluster: Cluster
    evenkeel: Evenkeel
    # How many nodes may be out at once.
    limit: int
    # REBOOT, or a script that runs as root.
    step: str
    # The folder for the logs of this trial.
    logs: Path


@dataclass(frozen=True)
class Started:
    process: subprocess.Popen[bytes]
    # The time that the contender took before this process started.
    planning_seconds: float = 0
    # The shortest and the longest time that the contender has announced, in seconds.
    estimate: tuple[float, float] | None = None


@dataclass(frozen=True)
class Contender:
    name: str
    title: str
    # The contender runs during the block, and is stopped at its end.
    start: Callable[[Task], AbstractContextManager[Started]]
    # Only such a contender takes part in a kernel patch.
    patches_kernels: bool = False


@contextmanager
def peer(task: Task, *command: str) -> Iterator[Started]:
    with (task.logs / "peer.log").open("w") as log:
        process = subprocess.Popen(
            [LAB, "run", *command], stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True
        )
        try:
            yield Started(process)
        finally:
            with suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)
            process.wait()


def kubectl_loop(order: str, task: Task, limit: int | None = None) -> AbstractContextManager[Started]:
    arguments = [order, str(limit or task.limit), str(task.cluster.folder / "ssh_config"), task.step]
    return peer(task, str(HERE / "peer-kubectl.sh"), *arguments, *task.cluster.workers)


def ansible(task: Task) -> AbstractContextManager[Started]:
    variables = {"limit": task.limit, "step": task.step, "ansible_python_interpreter": "/usr/bin/python3"}
    return peer(
        task,
        *("env", "ANSIBLE_PIPELINING=true", "ansible-playbook", str(HERE / "peer-ansible.yml")),
        *("--inventory", ",".join(task.cluster.workers) + ",", "--user", "ops", "--forks", str(task.limit)),
        *(f"--ssh-common-args=-F {task.cluster.folder / 'ssh_config'}", "--extra-vars", json.dumps(variables)),
    )


@contextmanager
def plan_and_run(options: tuple[str, ...], task: Task) -> Iterator[Started]:
    """The state folder is empty, so each plan has the estimate that a new user gets."""
    evenkeel = task.evenkeel
    playbook = task.logs / "patch.yaml"
    if task.step == REBOOT:
        step = ["--playbook", "kernel-reboot", "--input", "FORCE=yes"]
    elif task.step in (LIBRARY_PATCH, KERNEL_PATCH):
        step = ["--playbook", "os-patch"]
    else:
        playbook.write_text(f"name: patch\nsteps:\n- name: patch\n  run: {task.step}\n")
        step = ["--playbook", str(playbook)]
    start = time.monotonic()
    try:
        evenkeel.succeed(
            "plan", "maintenance", *WORKERS, "--max-out", str(task.limit), *options, *step, "--save", "plan.json"
        )
        estimate = json.loads((evenkeel.folder / "plan.json").read_text())["estimate"]
        with evenkeel.started("run", "plan.json") as process:
            yield Started(process, time.monotonic() - start, (estimate["low"], estimate["high"]))
        # An unfinished run would block the next plan. The abort waits until the nodes can start pods.
        if process.returncode != 0:
            repair(task.cluster)
            evenkeel.attempt("abort")
    finally:
        for name in ("state", "plan.json", evenkeel.log.name):
            if (evenkeel.folder / name).exists():
                shutil.move(evenkeel.folder / name, task.logs)


CONTENDERS = [
    Contender("one-by-one", "`kubectl drain`, one by one", partial(kubectl_loop, "batches", limit=1)),
    Contender("batches", "`kubectl drain`, in batches", partial(kubectl_loop, "batches")),
    Contender("careful", "`kubectl drain`, one node first and then batches", partial(kubectl_loop, "careful")),
    Contender("fair", "`kubectl drain`, rolling", partial(kubectl_loop, "rolling"), patches_kernels=True),
    Contender("ansible", "Ansible with `serial`", ansible),
    Contender("evenkeel", "Evenkeel", partial(plan_and_run, ()), patches_kernels=True),
    Contender("kexec", "Evenkeel with `--kexec`", partial(plan_and_run, ("--kexec",)), patches_kernels=True),
    Contender("stop-first", "Evenkeel with `--no-start-first`", partial(plan_and_run, ("--no-start-first",))),
]
