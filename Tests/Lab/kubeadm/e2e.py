#!/usr/bin/env -S python3 -B
"""e2e.py [--prepare] CASE: runs a case of cases.py on a new real kubeadm cluster. The slow tests `e2e` call this.

With --prepare, it only downloads and builds the files of the case's cluster.
"""

import fcntl
import os
import shutil
import signal
import subprocess
import sys
import time
import traceback
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path

from cases import CASES, Case
from cluster import HERE, LAB, PROJECT, Cluster, lab_folder
from evenkeel import Evenkeel


def log(text: str) -> None:
    print(f"e2e: {text}", flush=True)


def case_named(name: str) -> Case:
    for case in CASES:
        if case.name == name:
            return case
    sys.exit(f"e2e: there is no case {name}; the cases are: {' '.join(case.name for case in CASES)}")


def copy_of_program() -> Path:
    """A copy is tested, so that a build during the run changes nothing."""
    program = Path(os.environ.get("EVENKEEL_PROGRAM") or PROJECT / ".build/debug/evenkeel")
    if not program.is_file():
        sys.exit(f"e2e: there is no program {program}")
    lab_folder().mkdir(parents=True, exist_ok=True)
    return Path(shutil.copy(program, lab_folder() / "evenkeel"))


def passes(case: Case, program: Path) -> bool:
    logs = lab_folder() / "logs" / case.name
    if logs.exists():
        shutil.rmtree(logs)
    logs.mkdir(parents=True)
    start = time.monotonic()
    cluster = Cluster(case.shape, logs)
    try:
        cluster.start()
        result = case.test(cluster, Evenkeel(program, cluster, case.rights))
    except Exception as error:  # noqa: BLE001 - The diagnostics are needed after any error.
        (logs / "failure.log").write_text(traceback.format_exc())
        log(f"{case.name} FAILED after {time.monotonic() - start:.0f} s: {error}")
        cluster.save_diagnostics()
        log(f"the logs are in {logs}")
        return False
    log(f"{case.name} passed in {time.monotonic() - start:.0f} s: {result}")
    return True


@contextmanager
def prepared_lab(versions: Sequence[str]) -> Iterator[None]:
    """Keeps other runs out of the lab during the block, and builds the files of these Kubernetes versions."""
    if subprocess.call([LAB, "check"]) != 0:
        sys.exit(1)
    # Only one run can use the lab, because all checkouts use the same names for network namespaces.
    with open("/run/lock/evenkeel-lab", "w") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            sys.exit("e2e: another run uses the lab of this machine: wait for its end")
        if subprocess.call(["timeout", "1800", str(HERE / "build.sh"), *versions]) != 0:
            sys.exit("e2e: the lab's files could not be built")
        yield


@contextmanager
def reserved_lab(versions: Sequence[str]) -> Iterator[Path]:
    """Prepares the lab, gives the program under test to the block, and removes the cluster at the end."""
    with prepared_lab(versions):
        program = copy_of_program()
        for number in (signal.SIGTERM, signal.SIGHUP):
            signal.signal(number, signal.default_int_handler)
        try:
            yield program
        finally:
            subprocess.run([LAB, "down"], check=True, timeout=120, start_new_session=True)


def main(arguments: Sequence[str]) -> int:
    if len(arguments) == 2 and arguments[0] == "--prepare":
        with prepared_lab(case_named(arguments[1]).shape.versions):
            return 0
    if len(arguments) != 1:
        sys.exit("usage: e2e.py [--prepare] CASE; `make e2e` runs several cases")
    case = case_named(arguments[0])
    with reserved_lab(case.shape.versions) as program:
        return 0 if passes(case, program) else 1


if __name__ == "__main__":
    try:
        sys.exit(main(sys.argv[1:]))
    except KeyboardInterrupt:
        sys.exit("e2e: interrupted")
