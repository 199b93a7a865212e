# Generated from the Helm chart in packaging/chart by scripts/manifests.sh.
#
# The RBAC permissions that Evenkeel needs, and nothing more. `make conformance` tests a run with exactly these.
#
#   kubectl apply -f docs/rbac.yaml
#
# They are for the user `evenkeel`. For another user, change the subjects of the bindings. Parts marked as optional can be
# deleted. Permissions that not every cluster needs have files of their own, which `security.md` lists.
# Optional, with all objects in it: for the probe pod, which shows that a node starts pods before Evenkeel uncordons it. Without it, a
# node can wait a minute longer, and your own pods are the test. Pod Security keeps pods of this namespace away from the nodes'
# files and network. Put no Secrets here, and give its service account no permissions.
apiVersion: v1
kind: Namespace
metadata:
  name: evenkeel-probe
  labels:
    pod-security.kubernetes.io/enforce: restricted
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: evenkeel
rules:
# To make a plan, and to follow a run.
- apiGroups: [""]
  resources: [nodes, pods, namespaces, persistentvolumeclaims, persistentvolumes, replicationcontrollers]
  verbs: [get, list, watch]
- apiGroups: [apps]
  resources: [deployments, replicasets, statefulsets, daemonsets, controllerrevisions]
  verbs: [list, watch]
- apiGroups: [batch]
  resources: [jobs]
  verbs: [list, watch]
- apiGroups: [policy]
  resources: [poddisruptionbudgets]
  verbs: [list, watch]
- apiGroups: [storage.k8s.io]
  resources: [storageclasses, csinodes]
  verbs: [list, watch]
# Optional: to find single pods behind the same Service, exceeded quotas, and webhooks that have only one pod. Also for
# the ports on which a run connects to pods.
- apiGroups: [""]
  resources: [services, resourcequotas]
  verbs: [list]
# Optional: to find an image registry that runs in the cluster, behind an Ingress, and NetworkPolicies that list the address
# of a node that is replaced.
- apiGroups: [networking.k8s.io]
  resources: [ingresses, networkpolicies]
  verbs: [list]
- apiGroups: [admissionregistration.k8s.io]
  resources: [validatingwebhookconfigurations, mutatingwebhookconfigurations]
  verbs: [list]
# Optional: to know the storage capacity for ephemeral volumes, and which `ReadWriteOnce` volumes can be on several
# nodes.
- apiGroups: [storage.k8s.io]
  resources: [csidrivers, csistoragecapacities]
  verbs: [list]
# Optional: to find volumes that fail to detach, and to wait until those of a powered-off node are detached.
- apiGroups: [storage.k8s.io]
  resources: [volumeattachments]
  verbs: [list]
# Optional: to know the requests that a VerticalPodAutoscaler gives a replacement pod, and which workloads are
# autoscaled.
- apiGroups: [autoscaling.k8s.io]
  resources: [verticalpodautoscalers]
  verbs: [list]
- apiGroups: [autoscaling]
  resources: [horizontalpodautoscalers]
  verbs: [list]
# Optional: to know whether a JobSet restarts after an eviction.
- apiGroups: [jobset.x-k8s.io]
  resources: [jobsets]
  verbs: [list]
# Optional: to know whether KubeVirt migrates a virtual machine, or shuts it down.
- apiGroups: [kubevirt.io]
  resources: [virtualmachineinstances]
  verbs: [list]
# Optional: to warn about egress gateways, and about health checks that act on a rebooting node.
- apiGroups: [cilium.io, machine.openshift.io, remediation.medik8s.io]
  resources: [ciliumegressgatewaypolicies, machinehealthchecks, nodehealthchecks]
  verbs: [list]
# Optional: if your pods claim devices (ResourceClaims).
- apiGroups: [resource.k8s.io]
  resources: [resourceclaims, resourceclaimtemplates, resourceslices, deviceclasses, devicetaintrules]
  verbs: [list, watch]
# Optional: for `evenkeel doctor`, and for warnings about removed APIs. Without it, both say that they could not check.
- nonResourceURLs: [/readyz, /livez, /metrics]
  verbs: [get]
# Optional: to name the kubelet's reason when a pod hangs on a maintained node.
- apiGroups: [""]
  resources: [events]
  verbs: [list]
# To cordon nodes, steer pods and evict them.
- apiGroups: [""]
  resources: [nodes]
  verbs: [patch]
- apiGroups: [""]
  resources: [pods/eviction]
  verbs: [create]
# Optional: for Events on nodes and workloads, which `kubectl describe` shows.
- apiGroups: [""]
  resources: [events]
  verbs: [create]
# Optional: for the conditions of nodes in maintenance, from Kubernetes 1.37 on.
- apiGroups: [""]
  resources: [nodes/status]
  verbs: [patch]
# Optional: for waivers that evict a pod in spite of its PodDisruptionBudget. Without it, such a pod stays.
- apiGroups: [""]
  resources: [pods]
  verbs: [delete]
# Optional: for `plan replace --delete-node` and `drain --powered-off NODE --delete-node`. Delete it if Evenkeel must not
# delete nodes.
- apiGroups: [""]
  resources: [nodes]
  verbs: [delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: evenkeel
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: evenkeel
subjects:
- apiGroup: rbac.authorization.k8s.io
  kind: User
  name: evenkeel
---
# A Lease ensures that only one run is active. Evenkeel also reads the Leases to find the leaders of the control plane.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: evenkeel
  namespace: kube-system
rules:
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [list, watch, create]
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  resourceNames: [evenkeel]
  verbs: [get, update]
# Optional: the state of a run, for `status` and `watch` on other machines, and for a takeover.
- apiGroups: [""]
  resources: [configmaps]
  resourceNames: [evenkeel-campaign]
  verbs: [get, update]
- apiGroups: [""]
  resources: [configmaps]
  verbs: [create]
# Optional, for `evenkeel maintain` in a pod: the outcomes of its windows, and its count of dead machines.
- apiGroups: [""]
  resources: [configmaps]
  resourceNames: [evenkeel-maintenance]
  verbs: [get, update]
# Optional, for `evenkeel plan upgrade`: the configuration of kubeadm, kubelet and kube-proxy, as kubeadm keeps it.
- apiGroups: [""]
  resources: [configmaps]
  resourceNames: [kubeadm-config, kubelet-config, kube-proxy]
  verbs: [get]
# Optional, for `--delete-node` and `evenkeel copy-node-metadata`: the labels, taints and annotations of deleted nodes.
- apiGroups: [""]
  resources: [configmaps]
  resourceNames: [evenkeel-nodes]
  verbs: [get, update]
---
# Optional: the last heartbeat of a lost node, which dates the start of an outage. Without it, that start is up to a minute late.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: evenkeel
  namespace: kube-node-lease
rules:
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: evenkeel
  namespace: evenkeel-probe
rules:
- apiGroups: [""]
  resources: [pods]
  verbs: [create, delete]
# To compare whether `kubectl logs`, `exec` and `port-forward` work on a node. No stream is opened.
- apiGroups: [""]
  resources: [pods/log]
  verbs: [get]
- apiGroups: [""]
  resources: [pods/portforward]
  verbs: [create]
- apiGroups: [""]
  resources: [events]
  verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: evenkeel
  namespace: kube-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: evenkeel
subjects:
- apiGroup: rbac.authorization.k8s.io
  kind: User
  name: evenkeel
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: evenkeel
  namespace: kube-node-lease
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: evenkeel
subjects:
- apiGroup: rbac.authorization.k8s.io
  kind: User
  name: evenkeel
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: evenkeel
  namespace: evenkeel-probe
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: evenkeel
subjects:
- apiGroup: rbac.authorization.k8s.io
  kind: User
  name: evenkeel
