"""The case about steps that break one control-plane node, while the load balancer and open connections hide it."""

import re

from bad_steps import MARK, Damage, plan_step
from checks import expect, expect_equal
from cluster import Cluster
from evenkeel import Evenkeel

PKI = "/etc/kubernetes/pki"


def changed_file(path: str, script: str, cause: str) -> Damage:
    """The servers read their certificates again by themselves, so none of them needs a restart."""
    return Damage(f"cp {path} /root/saved; {script}", f"cat /root/saved >{path}", cause, change=path)


DAMAGES = {
    "etcd-key": changed_file(
        f"{PKI}/etcd/server.key", f"openssl genrsa -out {PKI}/etcd/server.key", "of etcd does not match its certificate"
    ),
    "kubeconfig": changed_file(
        "/etc/kubernetes/scheduler.conf",
        "sed -i s/:6443$/:6444/ /etc/kubernetes/scheduler.conf",
        "cannot access the Kubernetes API using /etc/kubernetes/scheduler.conf",
    ),
    "certificate-names": changed_file(
        f"{PKI}/apiserver.crt",
        f"cd {PKI}; openssl req -x509 -key apiserver.key -CA ca.crt -CAkey ca.key -subj /CN=kube-apiserver"
        " -addext subjectAltName=DNS:kubernetes,IP:10.96.0.1,IP:$NODE_ADDRESS -out apiserver.crt",
        "cannot access the Kubernetes API using /etc/kubernetes/kubelet.conf",
    ),
}


def bad_steps_control_plane(cluster: Cluster, evenkeel: Evenkeel) -> str:
    evenkeel.add_settings("timeouts: {nodeReady: 25s, recover: 60s}")
    for name, damage in DAMAGES.items():
        plan_step(evenkeel, damage.script, "--selector", "node-role.kubernetes.io/control-plane")
        code, log = evenkeel.attempt("run", "plan.json")
        changed = [node for node in cluster.control_planes if cluster.ssh(node, f"ls {MARK} 2>/dev/null || :")]
        expect_equal(f"{name}: exit code and number of changed nodes", (code, len(changed)), (4, 1))
        pattern = f"{changed[0]}: FAILED .*{damage.cause}.*possibly related changes made by the playbook: .*{damage.change}"
        expect(bool(re.search(pattern, log)), f"{name}: the log does not name node, cause and file")
        cluster.ssh(changed[0], f"rm {MARK}; {damage.repair}")
        evenkeel.attempt("abort")
        cluster.kubectl("uncordon", changed[0])
        cluster.wait_until_healthy()
    return f"each of {len(DAMAGES)} steps has reached one node"
