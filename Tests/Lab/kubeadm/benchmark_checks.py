#!/usr/bin/env -S python3 -B
"""Measures what `plan upgrade --ssh` costs the machines of a real cluster. `make bench SECTION=checks` calls this."""

import base64
import os
import struct
import sys
import time
from statistics import median
from typing import NamedTuple

from benchmark_results import table
from cluster import Cluster, Shape, lab_folder
from constants import ETCD_WAIVER, NEW, OLD
from e2e import reserved_lab
from evenkeel import RIGHTS, Evenkeel

ROUNDS = 3
FILE = "/root/accounting"
# The user time and the system time in `struct acct_v3`: see acct(5).
RECORD = struct.Struct("32x HH 28x")


class Cost(NamedTuple):
    processes: int
    cpu_seconds: float


def set_accounting_file(cluster: Cluster, node: str, perl_value: str) -> None:
    """The nodes have no program for the system call acct(2)."""
    number = {"x86_64": 163, "aarch64": 89}[os.uname().machine]
    cluster.ssh(node, f"perl -e 'syscall({number}, my $file = {perl_value}) == 0 or die $!'")


def start_accounting(cluster: Cluster, node: str) -> None:
    cluster.ssh(node, f": >{FILE}")
    set_accounting_file(cluster, node, f'"{FILE}"')


def stop_accounting(cluster: Cluster, node: str) -> Cost:
    set_accounting_file(cluster, node, "0")
    records = list(RECORD.iter_unpack(base64.b64decode(cluster.ssh(node, f"base64 {FILE}"))))
    # Each time is in hundredths of a second, with 13 bits of mantissa and an exponent to the base 8.
    ticks = sum((value & 0x1FFF) << (3 * (value >> 13)) for record in records for value in record)
    return Cost(len(records), ticks / 100)


def measure(cluster: Cluster, evenkeel: Evenkeel) -> dict[str, Cost]:
    for node in cluster.nodes:
        start_accounting(cluster, node)
    evenkeel.succeed("plan", "upgrade", "--to", NEW, *ETCD_WAIVER, "--playbook", "kubeadm-upgrade", "--ssh")
    return {node: stop_accounting(cluster, node) for node in cluster.nodes}


def main() -> None:
    with reserved_lab([OLD, NEW]) as program:
        logs = lab_folder() / "logs" / time.strftime("benchmark-%Y%m%d-%H%M%S")
        logs.mkdir(parents=True)
        cluster = Cluster(Shape(1, 1, (OLD, NEW), has_workloads=False), logs)
        cluster.start()
        evenkeel = Evenkeel(program, cluster, [RIGHTS])
        rounds = [measure(cluster, evenkeel) for _ in range(ROUNDS)]
    rows = [
        [
            node,
            f"{median(each[node].cpu_seconds for each in rounds):.1f}",
            f"{median(each[node].processes for each in rounds):.0f}",
        ]
        for node in cluster.nodes
    ]
    print(f"The medians of {ROUNDS} plans:\n\n{table(['node', 'CPU seconds', 'processes'], rows)}")


if __name__ == "__main__":
    try:
        main()
    except KeyboardInterrupt:
        sys.exit("bench: interrupted")
