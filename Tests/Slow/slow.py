#!/usr/bin/env -S python3 -B
"""Lists and runs the slow tests of tests.toml. `make slow` and `make slow-status` call this."""

import argparse
import os
import shlex
import signal
import sys
import time
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path

from slow_list import GROUPS, NEEDS, ListError, SlowTest, named, read_list
from slow_process import run_command

# With one of these variables, a test can take much longer than the list says.
VARIABLES_THAT_LENGTHEN_A_TEST = ("EVENKEEL_SOAK", "EVENKEEL_CAMPAIGNS", "ROUNDS")
# The variables of the `make` that has started this script must not reach a `make` that a test starts.
VARIABLES_OF_MAKE = ("MAKEFLAGS", "MAKELEVEL", "MFLAGS", "ONLY")
BUILD_TIMEOUT = 2 * 3600
LENGTHENED_TEST_TIMEOUT = 7 * 24 * 3600


def say(text: str) -> None:
    print(f"slow: {text}", flush=True)


@dataclass
class SlowTests:
    project: Path
    environment: Mapping[str, str]
    has: Callable[[str], bool] = lambda need: NEEDS[need]()
    seconds: Callable[[], float] = time.monotonic
    execute: Callable[[str, Path, Mapping[str, str], Path, float], str | None] = run_command
    tests: list[SlowTest] = field(init=False)

    def __post_init__(self) -> None:
        self.tests = read_list(self.project / "Tests/Slow/tests.toml", self.environment)

    def status(self) -> str:
        rows = [("TEST", "OCCASION", "MINUTES", "NEEDS", "SUBJECT")]
        rows += [(test.name, test.occasion, str(test.minutes), ", ".join(test.needs) or "-", test.subject) for test in self.tests]
        widths = [max(map(len, column)) for column in zip(*rows)]
        table = ["  ".join(cell.ljust(width) for cell, width in zip(row, widths)).rstrip() for row in rows]
        return "\n".join([*table, "", *map(self.minutes_of, GROUPS)])

    def minutes_of(self, group: str) -> str:
        own = sum(test.minutes for test in self.tests if test.occasion == group)
        total = sum(test.minutes for test in self.tests if test.is_in(group))
        return f"{group}: {own} minutes" + (f", or {total} with the groups before it" if total > own else "")

    def run(self, names: Sequence[str], minutes: float | None = None) -> bool:
        """Runs each chosen test once, also after a failure. Returns true if one has passed and none has failed."""
        verdicts: dict[SlowTest, tuple[str, str]] = {}
        start = self.seconds()
        for test in named(names or ["change"], self.tests):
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
        install = f"scripts/debian-packages.sh {shlex.join(test.packages)}" if test.packages else ""
        if error := self.execute(f"{install}\n{test.build}", self.project, environment, log, BUILD_TIMEOUT):
            return "FAILED", f"before its start, with {error}: see {log}"

        is_lengthened = any(environment.get(name) for name in VARIABLES_THAT_LENGTHEN_A_TEST)
        timeout = LENGTHENED_TEST_TIMEOUT if is_lengthened else 60 * (15 + 4 * test.minutes)
        start = self.seconds()
        if error := self.execute(test.command, self.project, environment, log, timeout):
            return "FAILED", f"{error}: see {log}"
        return "passed", f"{self.seconds() - start:.0f} s"


def summarize(verdicts: Mapping[SlowTest, tuple[str, str]]) -> bool:
    """Prints the verdicts. Returns false if a test has failed, or if none of the chosen tests could run."""
    print()
    for test, (word, detail) in verdicts.items():
        print(f"{word:8}{test.name}: {detail}")
    words = [word for word, _ in verdicts.values()]
    say(f"{words.count('passed')} passed, {words.count('FAILED')} failed, {words.count('skipped')} skipped")
    return "FAILED" not in words and "passed" in words


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    commands = parser.add_subparsers(dest="command", required=True)
    commands.add_parser("status", help="list the tests")
    run = commands.add_parser("run", help="run tests")
    names_help = f"a test, its first part such as e2e, or a group: {', '.join(GROUPS)}; the default is change"
    run.add_argument("names", nargs="*", metavar="NAME", help=names_help)
    run.add_argument("--minutes", type=float, help="start no test that would end after this time")
    options = parser.parse_args()
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, signal.default_int_handler)
    slow = SlowTests(Path(__file__).resolve().parents[2], os.environ)
    if options.command == "status":
        print(slow.status())
        return 0
    return 0 if slow.run(options.names, options.minutes) else 1


if __name__ == "__main__":
    try:
        sys.exit(main())
    except ListError as problem:
        sys.exit(f"slow: {problem}")
    except KeyboardInterrupt:
        sys.exit("slow: interrupted")
