"""Writes the trials of the benchmark as a JSON file and as Markdown tables."""

import json
from collections.abc import Sequence
from dataclasses import asdict, dataclass
from pathlib import Path
from statistics import median

from benchmark_cluster import BAD_PATCH, KERNEL_PATCH, LIBRARY_PATCH
from benchmark_contenders import CONTENDERS, REBOOT
from benchmark_trial import IDLE_SECONDS, Trial
from checks import REPLICATED_SERVICES

SINGLE_SERVICES = ("solo",)


@dataclass(frozen=True)
class Setting:
    program: str
    kubernetes: str
    ansible: str
    processor: str
    cores: int
    workers: int
    limit: int
    # Zero if the workers reboot as fast as the lab can.
    reboot_seconds: int


class Results:
    def __init__(self, setting: Setting, folder: Path) -> None:
        self.setting = setting
        self.folder = folder
        self.trials: list[Trial] = []
        # One line for each trial that gave no result.
        self.failures: list[str] = []

    def save(self) -> None:
        data = {"setting": asdict(self.setting), "trials": list(map(asdict, self.trials)), "failures": self.failures}
        for name, text in (("results.json", json.dumps(data, indent=2)), ("results.md", self.markdown())):
            # The rename keeps the earlier file whole if the benchmark is interrupted here.
            new = self.folder / f"{name}.new"
            new.write_text(text + "\n")
            new.replace(self.folder / name)

    def markdown(self) -> str:
        setting = self.setting
        parts = [
            f"Evenkeel {setting.program}, Kubernetes {setting.kubernetes}, ansible-core {setting.ansible}; "
            f"{setting.cores} cores of {setting.processor}; {setting.workers} workers, at most {setting.limit} out."
        ]
        if setting.reboot_seconds:
            parts.append(f"The simulated firmware takes {setting.reboot_seconds} s on average.")
        reboots, library_patches, kernel_patches, bad_patches = (
            [trial for trial in self.trials if trial.step == step] for step in (REBOOT, LIBRARY_PATCH, KERNEL_PATCH, BAD_PATCH)
        )
        if reboots:
            parts += ["A reboot of all workers, as median (range):", maintenance_table(reboots)]
            parts += ["Each round has its own placement of the pods:", round_table(reboots)]
        if any(trial.estimate for trial in reboots):
            parts += ["Evenkeel's first estimate:", estimate_table(reboots)]
        if library_patches:
            parts += ["A library patch on all workers, as median (range):", maintenance_table(library_patches)]
        if kernel_patches:
            parts += ["A kernel patch on all workers, as median (range):", maintenance_table(kernel_patches)]
        if bad_patches:
            parts += ["A bad patch:", bad_patch_table(bad_patches)]
        parts += [f"No result: {failure}" for failure in self.failures]
        return "\n\n".join(parts)


def maintenance_table(trials: Sequence[Trial]) -> str:
    rows = [
        [
            title,
            str(len(own)),
            median_and_range([trial.seconds for trial in own]),
            median_and_range([trial.seconds_to_first_cordon for trial in own]),
            median_and_range([failed(trial, REPLICATED_SERVICES) for trial in own]),
            median_and_range([failed(trial, SINGLE_SERVICES) for trial in own]),
            median_and_range([trial.audit.evictions for trial in own]),
            median_and_range([trial.audit.deletions for trial in own]),
            str(max(trial.audit.most_nodes_cordoned for trial in own)),
        ]
        for title, own in by_contender(trials)
    ]
    requests = ["failed requests, replicated", "failed requests, single pod"]
    times = ["seconds", "seconds to the first cordon"]
    return table(["tool", "rounds", *times, *requests, "evictions", "pods deleted", "most nodes cordoned"], rows)


def round_table(trials: Sequence[Trial]) -> str:
    rows = [
        [title, ", ".join(f"{trial.seconds:.0f}" for trial in own), with_sum([trial.audit.evictions for trial in own])]
        for title, own in by_contender(trials)
    ]
    fewest = {trial.round_number: trial.fewest_evictions for trial in trials}
    rows.append(["fewest possible", "", with_sum(list(fewest.values()))])
    return table(["tool", "seconds in each round", "evictions in each round"], rows)


def with_sum(values: Sequence[int]) -> str:
    return f"{' + '.join(map(str, values))} = {sum(values)}"


def estimate_table(trials: Sequence[Trial]) -> str:
    rows = []
    for title, own in by_contender(trials):
        for trial in own:
            if trial.estimate is not None:
                low, high = trial.estimate
                seconds = trial.seconds - trial.planning_seconds
                is_inside = "yes" if low <= seconds <= high else "no"
                rows.append([title, f"{low:.0f} to {high:.0f}", f"{high / low:.1f}", f"{seconds:.0f}", is_inside])
    return table(["tool", "estimate in seconds", "high / low", "seconds of the run", "in the range"], rows)


def bad_patch_table(trials: Sequence[Trial]) -> str:
    rows = [
        [
            title,
            str(len(trial.harmed_nodes)),
            ", ".join(trial.workloads_down) or "none",
            str(failed(trial, REPLICATED_SERVICES)),
            str(failed(trial, SINGLE_SERVICES)),
            f"idle for {IDLE_SECONDS} s" if trial.exit_code is None else f"exit code {trial.exit_code}",
            f"{trial.seconds:.0f}",
        ]
        for title, own in by_contender(trials)
        for trial in own
    ]
    requests = ["failed requests, replicated", "failed requests, single pod"]
    return table(["tool", "nodes harmed", "workloads left down", *requests, "end", "seconds"], rows)


def by_contender(trials: Sequence[Trial]) -> list[tuple[str, list[Trial]]]:
    groups = [(each.title, [trial for trial in trials if trial.contender == each.name]) for each in CONTENDERS]
    return [(title, own) for title, own in groups if own]


def failed(trial: Trial, services: Sequence[str]) -> int:
    return sum(trial.services[name]["failed"] for name in services)


def median_and_range(values: Sequence[float]) -> str:
    low, middle, high = (f"{value:.0f}" for value in (min(values), median(values), max(values)))
    return middle if low == high else f"{middle} ({low} to {high})"


def table(header: Sequence[str], rows: Sequence[Sequence[str]]) -> str:
    lines = [f"| {' | '.join(row)} |" for row in (header, *rows)]
    return "\n".join([lines[0], "|---" * len(header) + "|", *lines[1:]])
