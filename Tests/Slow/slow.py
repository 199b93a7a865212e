#!/usr/bin/env -S python3 -B
"""Runs the slow tests of tests.toml, and keeps their results. `make slow` and `make slow-status` call this."""

import argparse
import fcntl
import os
import shlex
import signal
import sys
import time
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime, timezone
from pathlib import Path

from slow_checkout import Checkout
from slow_list import NEEDS, ListError, SlowTest, named, read_list
from slow_process import run_command
from slow_results import Outcome, Result, Results, State

# With one of these variables, a test runs another program or other cases than the list says.
VARIABLES_THAT_CHANGE_A_TEST = (
    "EVENKEEL_PROGRAM", "EVENKEEL_BINARY", "EVENKEEL_SOAK", "EVENKEEL_CAMPAIGNS", "EVENKEEL_SEED", "FAULTS", "ROUNDS",
)
# The variables of the `make` that has started this script must not reach a `make` that a test starts.
VARIABLES_OF_MAKE = ("MAKEFLAGS", "MAKELEVEL", "MFLAGS", "ONLY")
BUILD_TIMEOUT = 2 * 3600


def say(text: str) -> None:
    print(f"slow: {text}", flush=True)


def utc_now() -> str:
    return datetime.now(timezone.utc).strftime("%Y-%m-%dT%H:%M:%S")


@dataclass
class SlowTests:
    project: Path
    environment: Mapping[str, str]
    has: Callable[[str], bool] = lambda need: NEEDS[need]()
    seconds: Callable[[], float] = time.monotonic
    now: Callable[[], str] = utc_now
    execute: Callable[[str, Path, Mapping[str, str], Path, float], str | None] = run_command
    tests: list[SlowTest] = field(init=False)

    def __post_init__(self) -> None:
        self.tests = read_list(self.project / "Tests/Slow/tests.toml", self.environment)

    def results(self) -> Results:
        return Results(self.project / "Tests/Slow/results.txt")

    def states(self, tests: Sequence[SlowTest]) -> dict[SlowTest, State]:
        checkout, results = Checkout(self.project), self.results()
        return {test: results.state(test.name, checkout.fingerprint(test)) for test in tests}

    def status(self) -> str:
        states, results = self.states(self.tests), self.results()
        rows = [("TEST", "STATE", "MINUTES", "NEEDS", "LAST PASSED")]
        for test, state in states.items():
            passed, failed = results.last(test.name, Outcome.PASSED), results.last(test.name, Outcome.FAILED)
            last = f"{passed.commit} {passed.start[:10]}" if passed else "never"
            if failed:
                last += f"; failed on {failed.commit} {failed.start[:10]}"
            rows.append((test.name, state.value, str(test.minutes), ", ".join(test.needs) or "-", last))
        widths = [max(map(len, column)) for column in zip(*rows)]
        table = ["  ".join(cell.ljust(width) for cell, width in zip(row, widths)).rstrip() for row in rows]
        ok, due, failing = ([test for test in states if states[test] is state] for state in State)
        total = f"{len(ok)} ok, {len(failing)} failed, {len(due)} due ({sum(test.minutes for test in due)} minutes)"
        return "\n".join([*table, "", total])

    def run(self, names: Sequence[str], only_due: bool, minutes: float | None) -> bool:
        """Runs each chosen test once, also after a failure. Returns true if none has failed."""
        chosen = named(names, self.tests) if names else self.tests
        states, results = self.states(chosen), self.results()
        verdicts: dict[SlowTest, tuple[str, str]] = {}
        if only_due:
            for test in (test for test in chosen if states[test] is State.FAILED):
                verdicts[test] = ("FAILED", "in an earlier run, and none of its files has changed since")
            due = [test for test in chosen if states[test] is State.DUE]
            chosen = sorted(due, key=lambda test: results.last_start(test.name))
        start = self.seconds()
        for test in chosen:
            if lacking := [need for need in test.needs if not self.has(need)]:
                verdicts[test] = ("skipped", f"it needs {' and '.join(lacking)}")
            elif minutes is not None and (self.seconds() - start) / 60 + test.minutes > minutes:
                verdicts[test] = ("skipped", f"its {test.minutes} minutes do not fit into MINUTES={minutes:g}")
            else:
                verdicts[test] = self.run_one(test)
                say(f"{test.name} {': '.join(verdicts[test])}")
        return summarize(verdicts)

    def run_one(self, test: SlowTest) -> tuple[str, str]:
        log = self.project / ".build/slow" / f"{test.name.replace('/', '-')}.log"
        log.parent.mkdir(parents=True, exist_ok=True)
        log.write_text("")
        environment = {key: value for key, value in self.environment.items() if key not in VARIABLES_OF_MAKE}
        say(f"{test.name} starts, and takes about {test.minutes} min")
        checkout = Checkout(self.project)
        commit, fingerprint = checkout.commit(test), checkout.fingerprint(test)
        # A failed download or build says nothing about the test, so it is not recorded.
        install = f"scripts/debian-packages.sh {shlex.join(test.packages)}" if test.packages else ""
        if error := self.execute(f"{install}\n{test.build}", self.project, environment, log, BUILD_TIMEOUT):
            return "FAILED", f"before its start, with {error}: see {log}"

        changes = [name for name in VARIABLES_THAT_CHANGE_A_TEST if environment.get(name)]
        timeout = 7 * 24 * 3600 if changes else 60 * (15 + 4 * test.minutes)
        start, started_at = self.seconds(), self.now()
        error = self.execute(test.command, self.project, environment, log, timeout)
        result = Result(commit, started_at, round(self.seconds() - start), fingerprint)
        if changes:
            say(f"the result is not recorded, because {changes[0]} is set")
        elif self.record(test, Outcome.FAILED if error else Outcome.PASSED, result) is State.FAILED and not error:
            return "FAILED", "it passes now, but has failed on the same files: find the cause"
        return ("FAILED", f"{error}: see {log}") if error else ("passed", f"{result.seconds} s")

    def record(self, test: SlowTest, outcome: Outcome, result: Result) -> State:
        # Another `make slow` may record its result at the same time.
        with open(self.project / ".build/slow/lock", "w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            results = self.results()
            results.add(test.name, outcome, result)
            results.save({listed.name for listed in read_list(self.project / "Tests/Slow/tests.toml", {})})
        return results.state(test.name, result.fingerprint)


def summarize(verdicts: Mapping[SlowTest, tuple[str, str]]) -> bool:
    """Prints the verdicts. Returns false if a test has failed, or if none of the chosen tests could run."""
    if not verdicts:
        say("nothing is due")
        return True
    print()
    for test, (word, detail) in verdicts.items():
        print(f"{word:8}{test.name}: {detail}")
    words = [word for word, _ in verdicts.values()]
    say(f"{words.count('passed')} passed, {words.count('FAILED')} failed, {words.count('skipped')} skipped")
    return "FAILED" not in words and "passed" in words


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    commands = parser.add_subparsers(dest="command", required=True)
    commands.add_parser("status", help="show which tests are due")
    run = commands.add_parser("run", help="run tests")
    run.add_argument("names", nargs="*", metavar="NAME", help="a test, or a group such as e2e; the default is all")
    run.add_argument("--due", action="store_true", help="only the due tests, the longest unrun first")
    run.add_argument("--minutes", type=float, help="start no test that would end after this time")
    options = parser.parse_args()
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, signal.default_int_handler)
    slow = SlowTests(Path(__file__).resolve().parents[2], os.environ)
    if options.command == "status":
        print(slow.status())
        return 0
    return 0 if slow.run(options.names, options.due, options.minutes) else 1


if __name__ == "__main__":
    try:
        sys.exit(main())
    except ListError as problem:
        sys.exit(f"slow: {problem}")
    except KeyboardInterrupt:
        sys.exit("slow: interrupted; the results of the finished tests are recorded")
