"""The list of the end-to-end cases. Each case returns a line with what it measured."""

from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from ansible_step import ansible_step
from asked_programs import asked_programs
from bad_steps import AFTER_UNCORDON, BEFORE_UNCORDON, bad_steps, healthy_rounds, no_false_halt, other_causes
from broken_node import DAMAGES, broken_node
from certificates import renew_certificates
from cluster import HERE, PROJECT, Cluster, Shape
from constants import ETCD_WAIVER, NEW, OLD, OLDEST, WORKERS
from estimates import estimates
from etcd_fix import etcd_fix
from etcd_snapshots import etcd_snapshots
from evenkeel import RIGHTS, Evenkeel
from in_place import HARMFUL, HARMLESS, in_place
from in_use import bad_steps_in_use, site_network
from incidents import incidents
from kept_settings import kept_settings
from kernels import control_plane_beside_workers, kernel_night, script_breaks_node
from needed_pods import needed_pods
from one_node import one_node
from os_patch import os_patch
from own_servers import bad_steps_control_plane
from owner_health import owner_health
from patch_month import patch_month
from planted import planted_defects
from reboots import reboot_rounds
from replacements import replace_control_plane, replace_worker
from rollback import rollback
from single_pod import safe_defaults, start_first
from staged_order import staged_order
from unattended import helm_chart, maintain_pod, maintain_service
from upgrades import reused_checks, two_minors, upgrade, upgrade_and_reboot
from way_back import way_back
from whole_site import whole_site


@dataclass(frozen=True)
class Case:
    name: str
    shape: Shape
    test: Callable[[Cluster, Evenkeel], str]
    rights: tuple[Path, ...] = (RIGHTS,)


TINY = Shape(1, 1, (OLD, NEW), has_workloads=False)
SMALL = Shape(1, 2, (OLD, NEW))
THREE_WORKERS = Shape(1, 3, (OLD,))
SIX_WORKERS = Shape(1, 6, (OLD,))
LARGE = Shape(3, 3, (OLD, NEW))
BARE = Shape(1, 2, (OLD,), has_workloads=False)
SITE_NETWORK = Shape(1, 2, (OLD,), network=("--vxlan", "--dns-cache", "--nftables", "--dual-stack"))
WITH_START_FIRST = (RIGHTS, PROJECT / "docs/rbac-start-first.yaml")
WITHOUT_PROBE = (HERE / "rbac-without-probe.yaml",)

CASES = [
    Case("upgrade-and-reboot", TINY, upgrade_and_reboot),
    Case("reused-checks", TINY, reused_checks),
    Case("upgrade", LARGE, upgrade),
    Case("patch-month", LARGE, patch_month, WITH_START_FIRST),
    Case("replace-control-plane", LARGE, replace_control_plane),
    Case("two-minors", Shape(1, 2, (OLDEST, OLD, NEW)), two_minors),
    Case("whole-site", Shape(2, 2, (OLDEST, OLD, NEW), has_kubespray_layout=True), whole_site),
    Case("staged-order", TINY, partial(staged_order, ETCD_WAIVER[1])),
    Case("rollback", TINY, rollback, (RIGHTS, PROJECT / "docs/rbac-way-back.yaml")),
    Case("one-node", Shape(1, 0, (OLD, NEW), has_workloads=False), partial(one_node, ETCD_WAIVER)),
    Case("safe-defaults", Shape(1, 3, (OLDEST, OLD)), safe_defaults, WITH_START_FIRST),
    Case("start-first", SMALL, partial(start_first, WORKERS), WITH_START_FIRST),
    Case("estimates", Shape(1, 2, (OLD,)), partial(estimates, WORKERS)),
    Case("owner-health", SMALL, partial(owner_health, WORKERS), (RIGHTS, PROJECT / "docs/rbac-owner-health.yaml")),
    Case("incidents", SMALL, incidents),
    Case("os-patch", SMALL, os_patch),
    Case("replace-worker", SMALL, replace_worker),
    # The probe pod finds a broken runtime in the same ways as these two, so the runtime has a case only without it.
    *(Case(f"broken-{name}", SMALL, partial(broken_node, DAMAGES[name], "30s")) for name in ("kubelet", "network")),
    *(
        Case(f"broken-{name}-without-probe", SMALL, partial(broken_node, damage, "75s"), WITHOUT_PROBE)
        for name, damage in DAMAGES.items()
    ),
    Case("in-place", SIX_WORKERS, partial(in_place, HARMLESS), WITH_START_FIRST),
    Case("not-in-place", SIX_WORKERS, partial(in_place, HARMFUL), WITH_START_FIRST),
    Case("kernel-night", SIX_WORKERS, kernel_night, WITH_START_FIRST),
    Case("kernel-script", THREE_WORKERS, script_breaks_node, WITH_START_FIRST),
    Case("control-plane-beside", Shape(3, 3, (OLD,)), control_plane_beside_workers, WITH_START_FIRST),
    Case("way-back", THREE_WORKERS, way_back),
    Case("bad-steps-cordoned", THREE_WORKERS, partial(bad_steps, BEFORE_UNCORDON, WORKERS)),
    Case("bad-steps-in-service", THREE_WORKERS, partial(bad_steps, AFTER_UNCORDON, WORKERS)),
    Case("bad-steps-in-use", THREE_WORKERS, partial(bad_steps_in_use, WORKERS)),
    Case("bad-steps-control-plane", Shape(3, 1, (OLD,), has_workloads=False), bad_steps_control_plane),
    Case("site-network", SITE_NETWORK, partial(site_network, WORKERS)),
    Case("healthy-rounds", THREE_WORKERS, partial(healthy_rounds, WORKERS)),
    Case("reboot-rounds", SMALL, partial(reboot_rounds, WORKERS)),
    Case("no-false-halt", SMALL, partial(no_false_halt, WORKERS)),
    Case("other-causes", SMALL, partial(other_causes, WORKERS)),
    Case("etcd-fix", SMALL, etcd_fix),
    Case("renew-certificates", Shape(3, 1, (OLD,), has_workloads=False), renew_certificates),
    Case("etcd-snapshots", Shape(3, 1, (OLD,), has_workloads=False), etcd_snapshots),
    Case("planted-defects", Shape(1, 2, (OLDEST, OLD, NEW), has_workloads=False), planted_defects),
    Case("asked-programs", Shape(1, 2, (OLDEST, OLD), has_workloads=False), asked_programs),
    Case("kept-settings", Shape(1, 1, (OLDEST, OLD, NEW), has_workloads=False), kept_settings),
    Case("ansible-step", BARE, ansible_step),
    Case("needed-pods", BARE, partial(needed_pods, WORKERS), (RIGHTS, PROJECT / "docs/rbac-pull-secrets.yaml")),
    Case("maintain-service", BARE, maintain_service),
    Case("maintain-pod", BARE, maintain_pod),
    Case("helm-chart", BARE, helm_chart),
]
