#!/usr/bin/env -S python3 -B
"""Measures what `plan upgrade --ssh` costs the machines of a real cluster. `make bench SECTION=checks` calls this."""

import sys
import time
from statistics import median

from accounting import Cost, start_accounting, stop_accounting
from benchmark_results import table
from cluster import Cluster, Shape, lab_folder, wait_until
from constants import ETCD_WAIVER, NEW, OLD
from e2e import reserved_lab
from evenkeel import RIGHTS, Evenkeel

ROUNDS = 3


def measure(cluster: Cluster, evenkeel: Evenkeel) -> dict[str, Cost]:
    for node in cluster.nodes:
        start_accounting(cluster, node)
    evenkeel.succeed("plan", "upgrade", "--to", NEW, *ETCD_WAIVER, "--playbook", "kubeadm-upgrade", "--ssh")
    return {node: stop_accounting(cluster, node) for node in cluster.nodes}


def seconds_of_plan_and_start(evenkeel: Evenkeel) -> tuple[float, float]:
    """The second figure ends with the run's first cordon."""
    start = time.monotonic()
    evenkeel.plan("upgrade", "--to", NEW, *ETCD_WAIVER, "--ssh", playbook="kubeadm-upgrade")
    planned = time.monotonic()
    with evenkeel.started("run", "plan.json"):
        wait_until("the first wave starts", lambda: "wave 1: checked" in evenkeel.log.read_text())
        return planned - start, time.monotonic() - planned


def main() -> None:
    with reserved_lab([OLD, NEW]) as program:
        logs = lab_folder() / "logs" / time.strftime("benchmark-%Y%m%d-%H%M%S")
        logs.mkdir(parents=True)
        cluster = Cluster(Shape(1, 1, (OLD, NEW), has_workloads=False), logs)
        cluster.start()
        evenkeel = Evenkeel(program, cluster, [RIGHTS])
        rounds = [measure(cluster, evenkeel) for _ in range(ROUNDS)]
        plan, start = seconds_of_plan_and_start(evenkeel)
    rows = [
        [
            node,
            f"{median(each[node].cpu_seconds for each in rounds):.1f}",
            f"{median(each[node].processes for each in rounds):.0f}",
        ]
        for node in cluster.nodes
    ]
    print(f"The medians of {ROUNDS} plans:\n\n{table(['node', 'CPU seconds', 'processes'], rows)}")
    print(f"\nOne more plan took {plan:.0f} s, and its run {start:.0f} s until the first cordon.")


if __name__ == "__main__":
    try:
        main()
    except KeyboardInterrupt:
        sys.exit("bench: interrupted")
