"""Counts the processes that end on a node, and their CPU time."""

import base64
import os
import struct
from typing import NamedTuple

from cluster import Cluster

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
