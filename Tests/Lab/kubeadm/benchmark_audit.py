"""Counts what the API server's audit log has recorded during a trial."""

import json
from dataclasses import dataclass
from datetime import datetime
from pathlib import Path
from typing import Any

from cluster import Cluster


@dataclass(frozen=True)
class AuditCounts:
    evictions: int
    refused_evictions: int
    # Pods that ended without an eviction, such as the old pod of a rollout.
    deletions: int
    pods_created: int
    most_nodes_cordoned: int


class AuditLog:
    """The part of the log that is written after this object was made."""

    def __init__(self, cluster: Cluster) -> None:
        self.file = cluster.folder / "nodes/cp-1/upper/var/log/audit/audit.log"
        self.start = self.file.stat().st_size

    def events(self) -> list[Any]:
        # The last line may be incomplete.
        lines = self.file.read_bytes()[self.start :].split(b"\n")[:-1]
        return [event for event in map(json.loads, lines) if not is_dry_run(event)]

    def save(self, file: Path) -> None:
        file.write_bytes(self.file.read_bytes()[self.start :])

    def time_of_first_cordon(self) -> float:
        """In seconds since 1970."""
        writes = (each for each in self.events() if each["objectRef"]["resource"] == "nodes")
        cordon = next(each for each in writes if each["responseObject"].get("spec", {}).get("unschedulable"))
        return datetime.fromisoformat(cordon["stageTimestamp"]).timestamp()

    def counts(self) -> AuditCounts:
        evicted: list[str] = []
        deleted: set[str] = set()
        cordoned: set[str] = set()
        refused = created = most_cordoned = 0
        for event in self.events():
            target, code = event["objectRef"], event["responseStatus"]["code"]
            is_eviction = target.get("subresource") == "eviction"
            if code >= 300:
                refused += is_eviction and code == 429
            elif is_eviction:
                evicted.append(target["name"])
            elif target["resource"] == "nodes":
                if event["responseObject"]["spec"].get("unschedulable"):
                    cordoned.add(target["name"])
                else:
                    cordoned.discard(target["name"])
                most_cordoned = max(most_cordoned, len(cordoned))
            elif event["verb"] == "delete":
                deleted.add(target["name"])
            else:
                created += 1
        return AuditCounts(len(evicted), refused, len(deleted - set(evicted)), created, most_cordoned)


def is_dry_run(event: Any) -> bool:
    body = event.get("requestObject")
    options = body.get("deleteOptions") or body if isinstance(body, dict) else {}
    return "dryRun=" in event["requestURI"] or bool(options.get("dryRun"))
