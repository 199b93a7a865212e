"""Tests the runner of the slow tests. `make test` runs this file."""

import os
import re
import subprocess
import tempfile
import unittest
from collections.abc import Mapping
from pathlib import Path

from slow import SlowTests
from slow_list import ListError
from slow_process import run_command
from slow_results import State

LIST = """
[paths]
both = ["a", "b"]
[tests]
first = { minutes = 10, paths = ["a"], command = "first" }
second = { minutes = 30, paths = ["@both"], command = "second" }
"lab/third" = { minutes = 5, paths = ["b"], needs = ["root"], build = "build", command = "third" }
"""


class SlowTestRunnerTests(unittest.TestCase):
    """Each test has a Git repository with the files a/file and b/file. A command only moves the clock."""

    def setUp(self) -> None:
        self.project = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.clock, self.is_root = 0, True
        self.failing: set[str] = set()
        self.started: list[str] = []
        for name, text in {"Tests/Slow/tests.toml": LIST, "a/file": "", "b/file": "", ".gitignore": ".build"}.items():
            self.write(name, text)
        identity = ["-c", "user.name=test", "-c", "user.email=test@example.com", "-c", "commit.gpgsign=false"]
        for arguments in (["init"], ["add", "."], [*identity, "commit", "--message", "start"]):
            subprocess.run(["git", *arguments], cwd=self.project, check=True, capture_output=True)

    def write(self, name: str, text: str) -> None:
        (self.project / name).parent.mkdir(parents=True, exist_ok=True)
        (self.project / name).write_text(text)

    def fake_command(self, command: str, *_: object) -> str | None:
        if command in ("first", "second", "third"):
            self.started.append(command)
            self.clock += 600
        return "exit code 1" if command.strip() in self.failing else None

    def slow(self, environment: Mapping[str, str] | None = None) -> SlowTests:
        return SlowTests(
            self.project,
            environment or {},
            has=lambda _: self.is_root,
            seconds=lambda: self.clock,
            now=lambda: f"{self.clock:019}",
            execute=self.fake_command,
        )

    def run_due(self, minutes: float | None = None) -> bool:
        self.started = []
        return self.slow().run([], only_due=True, minutes=minutes)

    def names_in(self, state: State) -> list[str]:
        slow = self.slow()
        return [test.name for test, found in slow.states(slow.tests).items() if found is state]

    def test_a_passed_test_is_due_again_only_after_a_change_of_its_paths(self) -> None:
        self.assertTrue(self.run_due())
        self.write("another/file", "new")
        self.assertEqual(self.names_in(State.DUE), [])
        self.write("a/new-file", "new")
        self.assertEqual(self.names_in(State.DUE), ["first", "second"])

    def test_the_longest_unrun_test_comes_first(self) -> None:
        self.slow().run(["second", "first"], only_due=False, minutes=None)
        self.write("a/file", "changed")
        self.run_due()
        self.assertEqual(self.started, ["third", "second", "first"])

    def test_a_test_that_does_not_fit_into_the_time_stays_due(self) -> None:
        self.assertTrue(self.run_due(minutes=35))
        self.assertEqual((self.started, self.names_in(State.DUE)), (["first", "third"], ["second"]))

    def test_the_others_run_after_a_failure_and_the_failed_test_is_not_retried(self) -> None:
        self.failing = {"first"}
        self.assertFalse(self.run_due())
        self.assertEqual(self.started, ["first", "second", "third"])
        self.assertFalse(self.run_due())
        self.assertEqual(self.started, [])

    def test_a_failure_ends_only_with_a_pass_after_a_change(self) -> None:
        self.failing = {"first"}
        self.run_due()
        self.failing = set()
        self.assertFalse(self.slow().run(["first"], only_due=False, minutes=None))
        self.assertEqual(self.names_in(State.FAILED), ["first"])
        self.write("a/file", "mended")
        self.assertTrue(self.run_due())
        self.assertNotIn("failed on", self.slow().status())

    def test_a_failed_build_is_not_recorded_as_the_failure_of_the_test(self) -> None:
        self.failing = {"build"}
        self.assertFalse(self.run_due())
        self.assertEqual((self.started, self.names_in(State.DUE)), (["first", "second"], ["lab/third"]))

    def test_a_test_without_its_needs_stays_due_and_is_no_success_by_itself(self) -> None:
        self.is_root = False
        self.assertFalse(self.slow().run(["lab"], only_due=False, minutes=None))
        self.assertTrue(self.run_due())
        self.assertEqual(self.names_in(State.DUE), ["lab/third"])

    def test_a_run_of_another_program_is_not_recorded(self) -> None:
        self.assertTrue(self.slow({"EVENKEEL_PROGRAM": "old"}).run(["first"], only_due=False, minutes=None))
        self.assertEqual(self.names_in(State.PASSED), [])

    def test_the_record_keeps_one_line_for_a_test_and_marks_changes_that_are_not_committed(self) -> None:
        self.run_due()
        self.write("a/file", "changed")
        self.run_due()
        rows = [line.split() for line in (self.project / "Tests/Slow/results.txt").read_text().splitlines()[1:]]
        self.assertEqual([(row[0], row[2].endswith("+")) for row in rows], [("first", True), ("lab/third", False), ("second", True)])

    def test_a_wrong_name_or_path_stops_before_any_test(self) -> None:
        with self.assertRaisesRegex(ListError, "there is no slow test fir:"):
            self.slow().run(["second", "fir"], only_due=False, minutes=None)
        (self.project / "b/file").unlink()
        with self.assertRaisesRegex(ListError, "second: the project has no b:"):
            self.run_due()
        self.assertEqual(self.started, [])

    def test_a_command_fails_at_its_first_failing_line(self) -> None:
        log = self.project / "log"
        error = run_command("sh -c 'exit 3'\necho never", self.project, os.environ, log, timeout=600)
        self.assertEqual((error, log.read_text()), ("exit code 3", ""))

    def test_a_command_without_an_end_is_stopped(self) -> None:
        error = run_command("exec tail -f /dev/null", self.project, os.environ, self.project / "log", timeout=0)
        self.assertEqual(error, "no end after 0 minutes")


class ProjectListTests(unittest.TestCase):
    project = Path(__file__).resolve().parents[2]
    kubeadm_lab = project / "Tests/Lab/kubeadm"
    tests = SlowTests(project, {}).tests

    def test_every_path_of_the_list_exists(self) -> None:
        self.assertEqual({path for test in self.tests for path in test.paths if not (self.project / path).exists()}, set())

    def kubeadm_cases(self) -> dict[str, str]:
        """Returns the module of each case, by the name of its slow test."""
        program = "from cases import CASES\nfor case in CASES: print(case.name, getattr(case.test, 'func', case.test).__module__)"
        lines = subprocess.check_output(["python3", "-B", "-c", program], cwd=self.kubeadm_lab, text=True).splitlines()
        return {f"e2e/{name}": module for name, module in map(str.split, lines)}

    def files_imported_by(self, module: str) -> set[Path]:
        """Returns the file of a module of the kubeadm lab, and the files of the lab that it imports, also indirectly."""
        file = self.kubeadm_lab / f"{module}.py"
        if not file.exists():
            return set()
        imports = re.findall(r"(?m)^ *(?:from|import) (\w+)", file.read_text())
        return {file}.union(*map(self.files_imported_by, imports))

    def test_the_list_has_every_case_of_the_kubeadm_lab(self) -> None:
        self.assertCountEqual([test.name for test in self.tests if test.is_named("e2e")], self.kubeadm_cases().keys())

    def test_a_case_of_the_kubeadm_lab_is_due_after_a_change_of_any_module_that_it_uses(self) -> None:
        paths = {test.name: {self.project / path for path in test.paths} for test in self.tests}
        for name, module in self.kubeadm_cases().items():
            with self.subTest(name):
                self.assertEqual(self.files_imported_by(module) - paths[name], set())

    def test_every_file_of_the_kubeadm_lab_belongs_to_a_case_or_to_the_benchmark(self) -> None:
        listed = {self.project / path for test in self.tests for path in test.paths}
        files = {file for file in self.kubeadm_lab.iterdir() if file.suffix in (".py", ".sh", ".yaml", ".yml")}
        self.assertEqual({file.name for file in files - listed if not file.name.startswith(("benchmark", "peer-"))}, set())

    def test_the_list_has_every_earlier_release(self) -> None:
        releases = [f"compatibility/{folder.name}" for folder in (self.project / "Tests/Fixtures/Released").iterdir()]
        self.assertCountEqual([test.name for test in self.tests if test.is_named("compatibility")], releases)
