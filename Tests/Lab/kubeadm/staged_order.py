"""An order for many sites takes the cluster up one minor, and the customer's report arrives at the desk."""

import csv
from datetime import datetime, timezone

from checks import expect, expect_equal, expect_versions
from cluster import Cluster, wait_until
from evenkeel import Evenkeel
from whole_site import ORDER_SECONDS, trust_vendor

SETTINGS = """\
objectives: [{workload: shop/*, availability: 99%}]
report: {customer: Lab Ltd.}
orders: {site: lab, from: orders/lab, reports: reports, signers: signers, every: 10s, sendReports: true, timeZone: UTC}
"""
DELIVER = ("order", "deliver", "up.order", "--reports", "reports", "--to", "orders")


def staged_order(waiver: str, cluster: Cluster, evenkeel: Evenkeel) -> str:
    def make_order(lines: str) -> None:
        (evenkeel.folder / "up.yaml").write_text(f"to: {target}\nplaybook: kubeadm-upgrade\nstages: [lab]\n{lines}")
        evenkeel.succeed("order", "make", "up.yaml", "--reports", "reports", "--file", "up.order")
        evenkeel.succeed("order", "sign", "up.order", "--key", str(key))

    def has_ended() -> bool:
        screen = evenkeel.attempt(*DELIVER)[1]
        return any(word in screen for word in ("all sites are done", "lab: failed", "1  blocked"))

    target = cluster.shape.versions[-1]
    key = trust_vendor(cluster, evenkeel)
    evenkeel.add_settings(SETTINGS)
    evenkeel.succeed("agent", "--once")
    make_order("")
    evenkeel.succeed(*DELIVER, "--dry-run")
    evenkeel.succeed("agent", "--once")
    code, output = evenkeel.attempt(*DELIVER, "--dry-run")
    expect(code == 1 and "etcd" in output, f"the dry run does not name the obstacle: {output}")

    make_order(f'waive: ["{waiver}"]\n')
    with evenkeel.started("agent"):
        wait_until("the order has ended", has_ended, ORDER_SECONDS)
    expect_versions(cluster, control_plane=target, kubelets=target)

    make_order("")
    evenkeel.succeed(*DELIVER)
    output = evenkeel.succeed("agent", "--once")
    expect("nothing to do at this site" in output, f"a site that has the version says: {output}")

    month = datetime.now(timezone.utc).strftime("%Y-%m")
    evenkeel.succeed("sites", "reports", "--month", month, "--save", "month")
    expect("Lab Ltd." in (evenkeel.folder / f"month/lab/{month}.html").read_text(), "the report lacks the customer")
    with (evenkeel.folder / f"month/lab/{month}-evidence.csv").open(encoding="utf-8-sig") as table:
        approved = {row["node"] for row in csv.DictReader(table) if "vendor" in row.values()}
    expect_equal("nodes with their approver in the evidence", approved, set(cluster.nodes))
    expect(f"v{target}" in evenkeel.succeed("sites", "reports", "--output", "html"), "the page lacks the version")
    return f"the site has {target}, and its report is at the desk"
