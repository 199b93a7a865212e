"""The case `planted-defects`: each defect of defects.py is reported before any node is cordoned."""

import os
import re
from collections.abc import Iterator, Sequence
from contextlib import contextmanager

from checks import expect, expect_equal
from cluster import Cluster, lab_folder
from defects import NEXT, PACKAGES, ROUNDS, WRONG_PLAYBOOKS, Defect, Round, package, upgrade_to
from evenkeel import Evenkeel
from findings import REFUSED, Finding, check_machines, playbook_option

LISTING = """
find /etc /usr /root /srv /var/lib/dpkg /var/lib/apt /var/lib/evenkeel /var/backups /var/cache /var/tmp /tmp \
  -type d -printf '%p\\n' -o -printf '%p %s %m %T@\\n'
ctr --namespace k8s.io images list --quiet
ctr namespaces list --quiet
ctr --namespace k8s.io leases list --quiet
"""


def files_and_images(cluster: Cluster) -> set[str]:
    return {f"{node}: {line}" for node in cluster.nodes for line in cluster.ssh(node, LISTING).splitlines()}


def expect_no_finding(evenkeel: Evenkeel, arguments: Sequence[str]) -> None:
    answer = check_machines(evenkeel, arguments)
    expect_equal("findings on healthy machines", [f"{each.node} {each}" for each in answer.findings], [])
    expect_equal("exit code of the plan for healthy machines", answer.exit_code, 0)


def check_healthy_cluster(cluster: Cluster, evenkeel: Evenkeel) -> None:
    """The nodes lack a package, which Evenkeel would send from a local folder."""
    folder, file = cluster.folder / "packages", package("kubectl")
    name = file.removeprefix(f"{PACKAGES}/")
    folder.mkdir()
    os.link(lab_folder() / "site/apt" / name, folder / name)
    for node in cluster.nodes:
        cluster.ssh(node, f"mv {file} /root")
    before = files_and_images(cluster)
    expect_no_finding(evenkeel, [*upgrade_to(NEXT), "--input", f"PACKAGES={folder}"])
    expect_no_finding(evenkeel, ["maintenance", *playbook_option("os-patch")])
    expect_equal("what `plan --ssh` has changed", sorted(files_and_images(cluster) ^ before), [])
    for node in cluster.nodes:
        cluster.ssh(node, f"mv /root/{name} {file}")


@contextmanager
def planted(cluster: Cluster, defects: Sequence[Defect]) -> Iterator[None]:
    for defect in defects:
        cluster.ssh(defect.node, defect.change.plant)
    cluster.wait_until_healthy()
    yield
    for defect in reversed(defects):
        cluster.ssh(defect.node, defect.change.remove)


def is_reported(defect: Defect, findings: Sequence[Finding]) -> bool:
    obstacles = [each for each in findings if each.node == defect.node and each.is_obstacle and each.fix]
    return any(re.match(defect.expected, str(each)) for each in obstacles)


def missed_defects(evenkeel: Evenkeel, each_round: Round, *options: str) -> list[str]:
    answer = check_machines(evenkeel, [*each_round.arguments, *options])
    expect_equal("exit code of a plan with defects", answer.exit_code, REFUSED)
    return [defect.name for defect in each_round.defects if not is_reported(defect, answer.findings)]


def expect_refused_run(cluster: Cluster, evenkeel: Evenkeel) -> None:
    code, output = evenkeel.attempt("run", "plan.json")
    expect(code != 0, "the run has accepted machines with defects")
    for node, words in (("cp-1", "--profiling"), ("worker-1", "maxPods"), ("worker-2", "cri-tools")):
        expect(words in output, f"the run does not name the defect of {node}")
    events = cluster.get("events", "--all-namespaces", "--field-selector", "reason=NodeNotSchedulable")["items"]
    expect_equal("cordons", [event["message"] for event in events], [])
    expect_equal("cordoned nodes", [node for node in cluster.nodes if cluster.is_cordoned(node)], [])


def planted_defects(cluster: Cluster, evenkeel: Evenkeel) -> str:
    check_healthy_cluster(cluster, evenkeel)
    for playbook, requirement in WRONG_PLAYBOOKS.items():
        answer = check_machines(evenkeel, ["upgrade", "--to", NEXT, *playbook_option(playbook)])
        expect_equal(f"exit code of the plan with {playbook}", answer.exit_code, REFUSED)
        expect_equal(f"findings of {playbook}", {each.code for each in answer.findings}, {requirement})

    evenkeel.plan("upgrade", "--to", NEXT, playbook="kubeadm-upgrade")
    missed = []
    for each_round in ROUNDS:
        with planted(cluster, each_round.defects):
            missed += missed_defects(evenkeel, each_round, "--input", "LOCK_WAIT=5")
            if each_round is ROUNDS[0]:
                expect_refused_run(cluster, evenkeel)
    expect_equal("defects that the plan has not named", missed, [])

    cluster.wait_until_healthy()
    expect_no_finding(evenkeel, upgrade_to(NEXT))
    count = sum(len(each.defects) for each in ROUNDS) + len(WRONG_PLAYBOOKS)
    return f"{count} defects were named before any cordon, and the healthy machines got no finding"
