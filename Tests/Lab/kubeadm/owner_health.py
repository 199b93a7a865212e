"""The case `owner-health`: a database whose pods are Ready, while its custom resource says that it has not recovered."""

import json

from checks import expect, expect_equal
from cluster import Cluster, wait_until
from evenkeel import Evenkeel

DEFINITION = """
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: cratedbs.cloud.crate.io}
spec:
  group: cloud.crate.io
  scope: Namespaced
  names: {kind: CrateDB, plural: cratedbs}
  versions:
  - name: v1
    served: true
    storage: true
    schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
    additionalPrinterColumns:
    - {name: Health, type: string, jsonPath: .status.health}
    - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
"""
OWNER = "{apiVersion: cloud.crate.io/v1, kind: CrateDB, metadata: {name: search}, status: {health: GREEN}}"
MEMBERS = """
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: search
  ownerReferences: [{apiVersion: cloud.crate.io/v1, kind: CrateDB, name: search, uid: %s, controller: true}]
spec:
  replicas: 2
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: search}}
  template:
    metadata: {labels: {app: search}}
    spec:
      terminationGracePeriodSeconds: 1
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: search}}}
      volumes: [{name: data, hostPath: {path: /srv/search, type: DirectoryOrCreate}}]
      containers:
      - name: main
        image: registry.k8s.io/lab/busybox:1
        command: [sleep, "3600"]
        volumeMounts: [{name: data, mountPath: /data}]
"""


def owner_health(workers: tuple[str, ...], cluster: Cluster, evenkeel: Evenkeel) -> str:
    """`workers` has the options that select the workers."""

    def set_health(value: str) -> None:
        cluster.kubectl("patch", "cratedb", "search", "--type=merge", "-p", json.dumps({"status": {"health": value}}))

    def has_logged(text: str) -> bool:
        return text in evenkeel.log.read_text()

    cluster.kubectl("apply", "--filename", "-", stdin=DEFINITION)
    cluster.kubectl("wait", "--for=condition=Established", "crd/cratedbs.cloud.crate.io")
    cluster.kubectl("apply", "--filename", "-", stdin=OWNER)
    cluster.kubectl("apply", "--filename", "-", stdin=MEMBERS % cluster.get("cratedb", "search")["metadata"]["uid"])
    cluster.wait_until_healthy()

    playbook = cluster.logs / "pause.yaml"
    playbook.write_text("name: pause\nsteps:\n- {name: pause, run: sleep 3}\n")
    waiver = "local-data default/search until 2099-12-31: each member can only return to its own node"
    evenkeel.plan("maintenance", *workers, "--waive", waiver, playbook=playbook)
    with evenkeel.started("run", "plan.json") as run:
        wait_until("the first worker is drained", lambda: has_logged(": drained"))
        set_health("YELLOW")
        wait_until("the run waits for the health", lambda: has_logged("CrateDB default/search shows HEALTH"))
        cluster.wait_until_healthy()
        expect_equal("drains while the health is YELLOW", evenkeel.log.read_text().count(": drained"), 1)
        expect(run.poll() is None, "the run has ended while the health was YELLOW")
        set_health("GREEN")
        expect_equal("exit code of the run", run.wait(120), 0)
    cluster.kubectl("delete", "statefulset/search", "crd/cratedbs.cloud.crate.io")
    return "the second worker started only when the custom resource was GREEN again"
