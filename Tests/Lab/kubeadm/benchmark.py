#!/usr/bin/env -S python3 -B
"""Compares Evenkeel with `kubectl drain` and Ansible on a real cluster. `make bench SECTION=peers` calls this."""

import argparse
import os
import re
import sys
import time
import traceback
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import NamedTuple

from benchmark_cluster import BAD_PATCH, KERNEL_PATCH, LIBRARY_PATCH, prepare, slow_down_reboots
from benchmark_contenders import CONTENDERS, REBOOT, Contender, Task
from benchmark_results import Results, Setting
from benchmark_trial import run_trial
from cluster import PROJECT, Cluster, Shape, lab_folder
from constants import OLD
from e2e import reserved_lab
from evenkeel import RIGHTS, Evenkeel


class ScheduledTrial(NamedTuple):
    name: str
    contender: Contender
    step: str
    round_number: int


def log(text: str) -> None:
    print(f"bench: {time.strftime('%T')} {text}", flush=True)


def parse_options() -> argparse.Namespace:
    names = [each.name for each in CONTENDERS]
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.ArgumentDefaultsHelpFormatter)
    parser.add_argument("--contenders", nargs="+", choices=names, default=names, help="the tools to compare")
    parser.add_argument("--rounds", type=int, default=3, help="how often each tool reboots all workers")
    parser.add_argument("--bad-patches", type=int, default=1, help="how often each tool applies the bad patch")
    parser.add_argument("--library-patches", type=int, default=0, help="how often each tool updates a library")
    parser.add_argument("--kernel-patches", type=int, default=0, help="how often each tool installs and boots a kernel")
    parser.add_argument("--workers", type=int, default=6, help="the number of workers, from 2 to 19")
    parser.add_argument("--limit", type=int, default=2, help="how many workers may be out at once")
    parser.add_argument("--reboot-seconds", type=int, default=0, help="the mean time of a firmware, which kexec skips")
    options = parser.parse_args()
    if not 0 <= options.reboot_seconds <= 300:
        parser.error("--reboot-seconds must be from 0 to 300")
    if not 1 <= options.limit < options.workers <= 19:
        parser.error("--limit must be at least 1 and below --workers, and the lab has at most 19 workers")
    counts = (options.rounds, options.bad_patches, options.library_patches, options.kernel_patches)
    if min(counts) < 0 or sum(counts) == 0:
        parser.error("--rounds and the numbers of patches must not be negative, and one of them must be at least 1")
    return options


def schedule(contenders: Sequence[Contender], options: argparse.Namespace) -> Iterator[ScheduledTrial]:
    """Each round begins with another contender."""
    for kind, count, step in (
        ("reboot", options.rounds, REBOOT),
        ("library-patch", options.library_patches, LIBRARY_PATCH),
        ("kernel-patch", options.kernel_patches, KERNEL_PATCH),
        ("bad-patch", options.bad_patches, BAD_PATCH),
    ):
        for index in range(count):
            first = index % len(contenders)
            for contender in (*contenders[first:], *contenders[:first]):
                if step != KERNEL_PATCH or contender.patches_kernels:
                    yield ScheduledTrial(f"{kind}-{index + 1}-{contender.name}", contender, step, index + 1)


def start_cluster(cluster: Cluster, program: Path, reboot_seconds: int) -> Evenkeel:
    log(f"a cluster with {len(cluster.workers)} workers starts")
    cluster.start()
    prepare(cluster)
    if reboot_seconds:
        slow_down_reboots(cluster, reboot_seconds)
    (cluster.logs / "evenkeel.yaml").unlink(missing_ok=True)
    return Evenkeel(program, cluster, (RIGHTS, PROJECT / "docs/rbac-start-first.yaml"))


def read_setting(cluster: Cluster, program: Path, options: argparse.Namespace) -> Setting:
    processors = re.findall(r"model name\s*: (.*)", Path("/proc/cpuinfo").read_text())
    return Setting(
        program=cluster.run(str(program), "--version").strip(),
        kubernetes=OLD,
        ansible=re.findall(r"\d[\d.]+", cluster.run("ansible-playbook", "--version"))[0],
        processor=processors[0],
        cores=len(os.sched_getaffinity(0)),
        workers=len(cluster.workers),
        limit=options.limit,
        reboot_seconds=options.reboot_seconds,
    )


def run_trials(options: argparse.Namespace, program: Path, folder: Path) -> Results:
    contenders = [each for each in CONTENDERS if each.name in options.contenders]
    cluster = Cluster(Shape(1, options.workers, (OLD,), has_audit_log=True), folder)
    evenkeel: Evenkeel | None = start_cluster(cluster, program, options.reboot_seconds)
    results = Results(read_setting(cluster, program, options), folder)
    for name, contender, step, round_number in schedule(contenders, options):
        evenkeel = evenkeel or start_cluster(cluster, program, options.reboot_seconds)
        logs = folder / name
        try:
            trial = run_trial(contender, Task(cluster, evenkeel, options.limit, step, logs), round_number)
        except Exception as error:  # noqa: BLE001 - Any error fails this trial only, and the next gets a new cluster.
            (logs / "failure.log").write_text(traceback.format_exc())
            log(f"{name} FAILED: {error}")
            results.failures.append(f"{name}: {error}")
            Cluster(cluster.shape, logs).save_diagnostics()
            evenkeel = None
        else:
            log(f"{name} took {trial.seconds:.0f} s")
            results.trials.append(trial)
        results.save()
    return results


def main() -> int:
    options = parse_options()
    with reserved_lab([OLD]) as program:
        folder = lab_folder() / "logs" / time.strftime("benchmark-%Y%m%d-%H%M%S")
        folder.mkdir(parents=True)
        log(f"results.md, results.json and the logs will be in {folder}")
        results = run_trials(options, program, folder)
    print(f"\n{results.markdown()}")
    return 1 if results.failures else 0


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        sys.exit("bench: interrupted; the results of the finished trials are saved")
