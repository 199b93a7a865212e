"""The case `kept-settings`: settings that were made by hand stop an upgrade, and the printed fixes keep them."""

import json
import re
import shlex
from collections.abc import Sequence
from typing import Any

from checks import expect, expect_equal, expect_versions
from cluster import CaseError, Cluster, wait_until
from defects import HARMLESS, KUBELET_SETTINGS, LAST, MANIFESTS, NEXT, coredns_memory, edited, upgrade_to
from evenkeel import Evenkeel
from findings import REFUSED, Finding, check_machines

PATCHES = "/etc/kubernetes/patches"
SECRET = "hunter2"
AUDIT_FLAG = "--audit-log-path=/var/log/audit/api.log"
API_SERVER_EDITS = f"""
/- kube-apiserver$/a\\    - {AUDIT_FLAG}
/^    image:/a\\    env: [{{name: PASSWORD, value: {SECRET}}}]
/^    volumeMounts:/a\\    - {{name: audit, mountPath: /var/log/audit}}
/^  volumes:/a\\  - {{name: audit, hostPath: {{path: /var/log/audit, type: DirectoryOrCreate}}}}
s/cpu: 250m/cpu: 0.3/
"""
# These edits add maxPods. They also move a key, add a comment and rewrite a duration, which must not count as changes.
KUBELET_EDITS = """
/^syncFrequency:/d
1i syncFrequency: "5000ms"  # as before
$a maxPods: 50
"""
EXPECTED = [
    ("cp-1", "coredns/resources.limits.memory"),
    ("cp-1", "kube-apiserver/audit-log-path"),
    ("cp-1", "kube-apiserver/env/PASSWORD"),
    ("cp-1", "kube-apiserver/mount/var/log/audit"),
    ("cp-1", "kube-apiserver/resources.requests.cpu"),
    ("worker-1", "kubelet/maxPods"),
]


def api_server(cluster: Cluster) -> Any:
    return cluster.get("pod", "kube-apiserver-cp-1", "--namespace", "kube-system")["spec"]["containers"][0]


def set_by_hand(cluster: Cluster) -> None:
    def has_audit_flag() -> bool:
        query = ("get", "pod", "kube-apiserver-cp-1", "--namespace", "kube-system", "--output", "yaml")
        return AUDIT_FLAG in cluster.attempt("kubectl", "--request-timeout=3s", *query).stdout

    patch = json.dumps(coredns_memory("1Gi"))
    cluster.kubectl("patch", "deployment", "coredns", "--namespace", "kube-system", "--patch", patch)
    cluster.ssh("worker-1", f"{edited(KUBELET_SETTINGS, KUBELET_EDITS).plant}; systemctl restart kubelet")
    cluster.ssh("cp-1", edited(f"{MANIFESTS}/kube-apiserver.yaml", API_SERVER_EDITS).plant)
    wait_until("the API server has the flag", has_audit_flag)
    cluster.wait_until_healthy()


def follow_fixes(cluster: Cluster, findings: Sequence[Finding]) -> None:
    stored = cluster.get("configmap", "kubeadm-config", "--namespace", "kube-system")
    as_json = ("patch", "--local", "--filename", "-", "--type", "merge", "--patch", "{}", "--output", "json")
    settings = json.loads(cluster.kubectl(*as_json, stdin=stored["data"]["ClusterConfiguration"]))
    for finding in findings:
        fix = finding.fix.replace("VALUE", json.dumps(SECRET))
        if entry := re.match(r"add (\{.*\}) to (\w+)\.(extra\w+) in the ConfigMap kubeadm-config", fix):
            settings[entry[2]].setdefault(entry[3], []).append(json.loads(entry[1]))
        elif patch := re.match(r"add (\{.*\}) to .*?([\w-]+\.yaml) in the playbook's PATCHES directory", fix):
            cluster.ssh(finding.node, f"echo {shlex.quote(patch[1])} >{PATCHES}/{patch[2]}")
        else:
            raise CaseError(f"this fix says nothing that can be followed: {fix}")
    stored["data"]["ClusterConfiguration"] = cluster.kubectl(*as_json[:-1], "yaml", stdin=json.dumps(settings))
    cluster.kubectl("replace", "--filename", "-", stdin=json.dumps(stored))


def kept_settings(cluster: Cluster, evenkeel: Evenkeel) -> str:
    for node in cluster.nodes:
        cluster.ssh(node, f"mkdir {PATCHES}")
        for change in HARMLESS.values():
            cluster.ssh(node, change.plant)
    set_by_hand(cluster)
    answer = check_machines(evenkeel, upgrade_to(NEXT))
    expect_equal("exit code of the plan", answer.exit_code, REFUSED)
    expect_equal("findings", sorted((each.node, each.code) for each in answer.findings), EXPECTED)
    expect(SECRET not in answer.text, "the plan shows the value of a variable")

    follow_fixes(cluster, answer.findings)
    evenkeel.plan("upgrade", "--to", NEXT, "--input", f"PATCHES={PATCHES}", playbook="kubeadm-upgrade")
    evenkeel.run()
    expect_versions(cluster, control_plane=NEXT, kubelets=NEXT)
    container = api_server(cluster)
    expect(AUDIT_FLAG in container["command"], "the API server has lost its flag")
    expect("/var/log/audit" in [each["mountPath"] for each in container["volumeMounts"]], "it has lost its mount")
    expect_equal("its variables", container["env"], [{"name": "PASSWORD", "value": SECRET}])
    expect_equal("its CPU", container["resources"]["requests"]["cpu"], "300m")
    coredns = cluster.get("deployment", "coredns", "--namespace", "kube-system")["spec"]["template"]["spec"]
    expect_equal("memory of CoreDNS", coredns["containers"][0]["resources"]["limits"]["memory"], "1Gi")
    expect_equal("pods", [cluster.node(node)["status"]["capacity"]["pods"] for node in cluster.nodes], ["110", "50"])

    later = check_machines(evenkeel, [*upgrade_to(LAST), "--input", f"PATCHES={PATCHES}"])
    expect_equal("findings before the next upgrade", [str(each) for each in later.findings], [])
    return f"{len(EXPECTED)} settings were refused, and survived after their fixes; {len(HARMLESS)} defects did no harm"
