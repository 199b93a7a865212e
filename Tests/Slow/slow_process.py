"""Runs one command of a slow test."""

import os
import signal
import subprocess
from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path

# A lab may need this many seconds to remove its cluster.
CLEAN_UP_TIMEOUT = 150


def run_command(command: str, folder: Path, environment: Mapping[str, str], log: Path, timeout: float) -> str | None:
    """Shows the command's output and appends it to the log. Returns why the command has failed, or None."""
    with subprocess.Popen(["tee", "--append", log], stdin=subprocess.PIPE, start_new_session=True) as tee:
        process = subprocess.Popen(
            ["bash", "-euo", "pipefail", "-c", command],
            cwd=folder,
            env=environment,
            stdin=subprocess.DEVNULL,
            stdout=tee.stdin,
            stderr=subprocess.STDOUT,
            process_group=0,
        )
        try:
            code = process.wait(timeout)
            return f"exit code {code}" if code else None
        except subprocess.TimeoutExpired:
            return f"no end after {timeout / 60:.0f} minutes"
        finally:
            stop_group(process)
            stop_copying(tee)


def stop_group(process: "subprocess.Popen[bytes]") -> None:
    with suppress(ProcessLookupError):
        os.killpg(process.pid, signal.SIGTERM)
    with suppress(subprocess.TimeoutExpired):
        process.wait(CLEAN_UP_TIMEOUT)


def stop_copying(tee: "subprocess.Popen[bytes]") -> None:
    """`tee` ends with the last process that writes to it, so this also waits until a lab has cleaned up."""
    try:
        tee.communicate(timeout=CLEAN_UP_TIMEOUT)
    except subprocess.TimeoutExpired:
        print("slow: a process of the test does not end, and still runs", flush=True)
        tee.kill()
