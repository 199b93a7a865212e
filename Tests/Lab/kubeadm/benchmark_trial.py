"""One trial: one contender maintains all workers once, while the client and the audit log observe it."""

import time
from contextlib import ExitStack
from dataclasses import dataclass

from bad_steps import changed_nodes
from benchmark_audit import AuditCounts, AuditLog
from benchmark_cluster import (
    BAD_PATCH,
    DOWNLOAD,
    KERNEL_PATCH,
    LIBRARY_PATCH,
    expect_library_patch,
    fewest_evictions,
    offer_kernel_patch,
    offer_library_patch,
    repair,
    restore_placement,
    starting_placement,
)
from benchmark_contenders import REBOOT, Contender, Started, Task
from checks import expect, expect_equal
from client import ServiceCounts
from cluster import Cluster
from in_place import on_workers
from kernels import boot_ids, expect_kernel

MAX_SECONDS = 3600
# After a bad patch, a contender may wait for many minutes. It is stopped when it has ended no pod and has harmed no
# node for this time.
IDLE_SECONDS = 20


@dataclass(frozen=True)
class Trial:
    contender: str
    round_number: int
    # As in `Task`.
    step: str
    # From the contender's first command to the end of its last.
    seconds: float
    planning_seconds: float
    # From the end of the planning.
    seconds_to_first_cordon: float
    estimate: tuple[float, float] | None
    # None if the benchmark has stopped the contender.
    exit_code: int | None
    services: dict[str, ServiceCounts]
    audit: AuditCounts
    # No order of drains needs fewer evictions, from this round's placement.
    fewest_evictions: int
    harmed_nodes: list[str]
    # The workloads that have no Ready pod at the end.
    workloads_down: list[str]


def run_trial(contender: Contender, task: Task, round_number: int) -> Trial:
    cluster, has_bad_patch = task.cluster, task.step == BAD_PATCH
    task.logs.mkdir()
    if task.step == LIBRARY_PATCH:
        offer_library_patch(cluster)
    kernel = offer_kernel_patch(cluster) if task.step == KERNEL_PATCH else None
    if kernel and contender.name == "fair":
        on_workers(cluster, DOWNLOAD)
    placement = starting_placement(cluster, round_number)
    restore_placement(cluster, placement)
    old_boots = boot_ids(cluster)
    audit = AuditLog(cluster)
    # The client ends first, so that it does not observe the clean-up after a contender that was stopped.
    with ExitStack() as clean_up, cluster.client() as seen:
        start, started_at = time.monotonic(), time.time()
        started = clean_up.enter_context(contender.start(task))
        exit_code = wait_while_active(started, cluster, audit) if has_bad_patch else started.process.wait(MAX_SECONDS)
        seconds = time.monotonic() - start
        if not has_bad_patch:
            expect_equal("exit code", exit_code, 0)
            # A contender may end before the pods that it has moved are Ready. Their failed requests count too.
            cluster.wait_until_healthy()
        counts, harmed, down = audit.counts(), changed_nodes(cluster), workloads_down(cluster)
    audit.save(task.logs / "audit.log")
    repair(cluster)
    if has_bad_patch:
        expect(bool(harmed), "no node got the bad patch")
    else:
        expect_equal("boots that have not ended", old_boots & boot_ids(cluster), set() if task.step == REBOOT or kernel else old_boots)
        expect_equal("cordoned nodes", [node for node in cluster.workers if cluster.is_cordoned(node)], [])
    if task.step in (LIBRARY_PATCH, KERNEL_PATCH):
        expect_library_patch(cluster)
    if kernel:
        expect_kernel(cluster, kernel)
    return Trial(
        contender=contender.name,
        round_number=round_number,
        step=task.step,
        seconds=seconds,
        planning_seconds=started.planning_seconds,
        seconds_to_first_cordon=audit.time_of_first_cordon() - started_at - started.planning_seconds,
        estimate=started.estimate,
        exit_code=exit_code,
        services=seen["services"],
        audit=counts,
        fewest_evictions=fewest_evictions(cluster, placement),
        harmed_nodes=harmed,
        workloads_down=down,
    )


def wait_while_active(started: Started, cluster: Cluster, audit: AuditLog) -> int | None:
    """Returns the exit code, or None if the contender still runs but is idle."""
    last_progress, last_change = 0, time.monotonic()
    while started.process.poll() is None and time.monotonic() - last_change < IDLE_SECONDS:
        time.sleep(0.5)
        counts = audit.counts()
        progress = counts.evictions + counts.deletions + len(changed_nodes(cluster))
        if progress != last_progress:
            last_progress, last_change = progress, time.monotonic()
    return started.process.returncode


def workloads_down(cluster: Cluster) -> list[str]:
    workloads = cluster.get("deployments,statefulsets", "--namespace", "shop")["items"]
    return [each["metadata"]["name"] for each in workloads if not each["status"].get("readyReplicas")]
