"""The record of the slow tests, results.txt: the last pass of each test, and a failure that came after it."""

from collections.abc import Collection
from dataclasses import astuple, dataclass
from enum import Enum
from pathlib import Path

from slow_list import ListError

HEADER = "# `make slow` rewrites this file. Columns: test, outcome, commit, start (UTC), seconds, hash of the test's files.\n"


class Outcome(str, Enum):
    PASSED = "passed"
    FAILED = "failed"


class State(Enum):
    PASSED = "ok"
    DUE = "due"
    FAILED = "FAILED"


@dataclass(frozen=True)
class Result:
    commit: str
    start: str
    seconds: int
    fingerprint: str


class Results:
    def __init__(self, file: Path) -> None:
        self.file = file
        self.rows: dict[tuple[str, Outcome], Result] = {}
        for number, line in enumerate(file.read_text().splitlines() if file.exists() else [], start=1):
            if line.startswith("#") or not line.strip():
                continue
            try:
                name, outcome, commit, start, seconds, fingerprint = line.split()
                self.rows[name, Outcome(outcome)] = Result(commit, start, int(seconds), fingerprint)
            except ValueError as error:
                raise ListError(f"{file}:{number}: this is no result: delete the line, and its test is due") from error

    def last(self, name: str, outcome: Outcome) -> Result | None:
        return self.rows.get((name, outcome))

    def last_start(self, name: str) -> str:
        """The start of the test's last run, or an empty text, which sorts first."""
        return max((row.start for outcome in Outcome if (row := self.last(name, outcome))), default="")

    def state(self, name: str, fingerprint: str) -> State:
        for outcome, state in ((Outcome.FAILED, State.FAILED), (Outcome.PASSED, State.PASSED)):
            if (row := self.last(name, outcome)) and row.fingerprint == fingerprint:
                return state
        return State.DUE

    def add(self, name: str, outcome: Outcome, result: Result) -> None:
        """A pass on the files on which the test has failed changes nothing, because nobody has mended the fault."""
        if outcome is Outcome.PASSED:
            if self.state(name, result.fingerprint) is State.FAILED:
                return
            self.rows.pop((name, Outcome.FAILED), None)
        self.rows[name, outcome] = result

    def save(self, listed_names: Collection[str]) -> None:
        lines = [
            " ".join(map(str, (name, outcome.value, *astuple(row)))) + "\n"
            for (name, outcome), row in sorted(self.rows.items(), key=lambda item: item[0])
            if name in listed_names
        ]
        draft = self.file.with_suffix(".new")
        draft.write_text(HEADER + "".join(lines))
        draft.replace(self.file)
