"""What `evenkeel plan --ssh` says about the machines."""

import json
from collections.abc import Sequence
from dataclasses import dataclass

from cluster import PROJECT, CaseError
from evenkeel import Evenkeel

MACHINE_RULES = ("machine-check", "machine-unknown", "playbook-requirement")
REFUSED = 3


@dataclass(frozen=True)
class Finding:
    # Empty if the finding is about the whole plan.
    node: str
    code: str
    message: str
    fix: str
    is_obstacle: bool

    def __str__(self) -> str:
        return f"{self.code}: {self.message}"


@dataclass(frozen=True)
class PlanResult:
    exit_code: int
    findings: list[Finding]
    # The complete output of the command.
    text: str


def playbook_option(name: str) -> tuple[str, str]:
    return "--playbook", str(PROJECT / "playbooks" / f"{name}.yaml")


def check_machines(evenkeel: Evenkeel, arguments: Sequence[str]) -> PlanResult:
    code, text = evenkeel.attempt("plan", *arguments, "--ssh", "--output", "json")
    start = f"\n{text}".find("\n{")
    if start < 0:
        raise CaseError(f"the plan ended with exit code {code}, and printed no JSON: {text}")
    plan, _ = json.JSONDecoder().raw_decode(text, start)
    findings = [
        Finding(
            each.get("node") or "",
            each.get("subject") or each["rule"],
            each["message"],
            each.get("fix") or "",
            each["severity"] == "obstacle",
        )
        for each in plan["findings"]
        if each["rule"] in MACHINE_RULES
    ]
    return PlanResult(code, findings, text)
