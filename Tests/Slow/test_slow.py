"""Tests the runner of the slow tests. `make test` runs this file."""

import io
import os
import subprocess
import tempfile
import unittest
from collections.abc import Mapping
from contextlib import redirect_stdout
from pathlib import Path

from slow import SlowTests
from slow_list import ListError
from slow_process import run_command

LIST = """
[defaults.lab]
needs = ["root"]
build = "build {name}"
command = "{name}"

[tests]
yearly = { occasion = "release", minutes = 40, needs = [], subject = "a package", command = "yearly" }
first = { occasion = "change", minutes = 10, needs = [], subject = "a plan", command = "first" }
second = { occasion = "change", minutes = 30, needs = [], subject = "a run", command = "second" }
repeat = { occasion = "by-name", minutes = 90, needs = [], subject = "a rare failure", command = "repeat" }
lab = { occasion = "night", minutes = 5, subject = "the {name} cluster", variants = ["old", "new"], variants_from = "LABS" }
"""


class SlowTestRunnerTests(unittest.TestCase):
    """The command of a test only moves the clock by ten minutes."""

    def setUp(self) -> None:
        self.project = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.output = self.enterContext(redirect_stdout(io.StringIO()))
        self.clock, self.is_root = 0, True
        self.failing: set[str] = set()
        self.started: list[str] = []
        self.timeouts: list[float] = []
        (self.project / "Tests/Slow").mkdir(parents=True)
        self.write_list(LIST)

    def write_list(self, text: str) -> None:
        (self.project / "Tests/Slow/tests.toml").write_text(text)

    def fake_command(self, command: str, _folder: Path, _environment: Mapping[str, str], _log: Path, timeout: float) -> str | None:
        if command.isalpha():
            self.started.append(command)
            self.timeouts.append(timeout)
            self.clock += 600
        return "exit code 1" if command.strip() in self.failing else None

    def slow(self, **environment: str) -> SlowTests:
        return SlowTests(self.project, environment, has=lambda _: self.is_root, seconds=lambda: self.clock, execute=self.fake_command)

    def closing_line(self) -> str:
        return self.output.getvalue().splitlines()[-1]

    def test_without_a_name_the_group_for_a_change_runs(self) -> None:
        self.assertTrue(self.slow().run([]))
        self.assertEqual(self.started, ["first", "second"])

    def test_a_night_begins_with_the_group_for_a_change(self) -> None:
        self.slow().run(["night"])
        self.assertEqual(self.started, ["first", "second", "old", "new"])

    def test_a_release_runs_every_test_that_is_in_a_group(self) -> None:
        self.slow().run(["release"])
        self.assertEqual(self.started, ["first", "second", "old", "new", "yearly"])

    def test_named_tests_run_once_in_the_order_of_their_names(self) -> None:
        self.slow().run(["repeat", "lab/new", "lab", "first"])
        self.assertEqual(self.started, ["repeat", "new", "old", "first"])

    def test_a_variable_replaces_the_variants_of_a_test(self) -> None:
        self.slow(LABS="other").run(["lab"])
        self.assertEqual(self.started, ["other"])

    def test_a_test_that_does_not_fit_into_the_minutes_is_skipped(self) -> None:
        self.assertTrue(self.slow().run(["night"], minutes=35))
        self.assertEqual(self.started, ["first", "old", "new"])
        self.assertEqual(self.closing_line(), "slow: 3 passed, 0 failed, 1 skipped")

    def test_the_others_run_after_a_failure_and_the_failed_test_is_not_retried(self) -> None:
        self.failing = {"first"}
        self.assertFalse(self.slow().run([]))
        self.assertEqual(self.started, ["first", "second"])
        self.assertEqual(self.closing_line(), "slow: 1 passed, 1 failed, 0 skipped")

    def test_a_test_whose_build_fails_does_not_start_and_is_a_failure(self) -> None:
        self.failing = {"build old"}
        self.assertFalse(self.slow().run(["lab"]))
        self.assertEqual(self.started, ["new"])

    def test_a_test_without_its_needs_is_skipped_and_is_no_success_by_itself(self) -> None:
        self.is_root = False
        self.assertFalse(self.slow().run(["lab"]))
        self.assertTrue(self.slow().run(["night"]))
        self.assertEqual(self.started, ["first", "second"])

    def test_more_rounds_get_more_time(self) -> None:
        self.slow().run(["repeat"])
        self.slow(ROUNDS="50").run(["repeat"])
        self.assertGreater(self.timeouts[1], 5 * self.timeouts[0])

    def test_a_run_leaves_only_its_logs(self) -> None:
        self.slow().run(["lab/old"])
        files = [str(file.relative_to(self.project)) for file in self.project.rglob("*") if file.is_file()]
        self.assertCountEqual(files, ["Tests/Slow/tests.toml", ".build/slow/lab-old.log"])

    def test_the_status_lists_each_test_and_the_minutes_of_each_group(self) -> None:
        expected = [
            "TEST     OCCASION  MINUTES  NEEDS  SUBJECT",
            "first    change    10       -      a plan",
            "second   change    30       -      a run",
            "lab/old  night     5        root   the old cluster",
            "lab/new  night     5        root   the new cluster",
            "yearly   release   40       -      a package",
            "repeat   by-name   90       -      a rare failure",
            "",
            "change: 40 minutes",
            "night: 10 minutes, or 50 with the groups before it",
            "release: 40 minutes, or 90 with the groups before it",
        ]
        self.assertEqual(self.slow().status().splitlines(), expected)

    def test_a_wrong_name_stops_before_any_test(self) -> None:
        with self.assertRaisesRegex(ListError, "there is no slow test fir:"):
            self.slow().run(["second", "fir"])
        self.assertEqual(self.started, [])

    def test_a_wrong_entry_of_the_list_is_refused_with_its_name(self) -> None:
        for right, wrong, message in [
            ('subject = "a plan", ', "", "first: add the key subject"),
            ('"release"', '"year"', "yearly: unknown occasion year"),
            ('"root"', '"luck"', "lab: unknown need luck"),
            ("variants_from", "source", "lab: unknown key source"),
        ]:
            self.write_list(LIST.replace(right, wrong))
            with self.subTest(message), self.assertRaisesRegex(ListError, message):
                self.slow()

    def test_a_command_fails_at_its_first_failing_line(self) -> None:
        log = self.project / "log"
        error = run_command("sh -c 'exit 3'\necho never", self.project, os.environ, log, timeout=600)
        self.assertEqual((error, log.read_text()), ("exit code 3", ""))

    def test_a_command_without_an_end_is_stopped(self) -> None:
        error = run_command("exec tail -f /dev/null", self.project, os.environ, self.project / "log", timeout=0)
        self.assertEqual(error, "no end after 0 minutes")


class ProjectListTests(unittest.TestCase):
    project = Path(__file__).resolve().parents[2]
    tests = SlowTests(project, {}).tests

    def test_the_list_has_every_case_of_the_kubeadm_lab(self) -> None:
        program = "from cases import CASES\nfor case in CASES: print(f'e2e/{case.name}')"
        cases = subprocess.check_output(["python3", "-B", "-c", program], cwd=self.project / "Tests/Lab/kubeadm", text=True)
        self.assertCountEqual([test.name for test in self.tests if test.is_named("e2e")], cases.split())
