# Generated from the Helm chart in packaging/chart by scripts/manifests.sh.
#
# Runs `evenkeel maintain` and `evenkeel watch` inside their cluster, with the image from `make packages`.
#
#   kubectl create namespace evenkeel
#   kubectl label namespace evenkeel pod-security.kubernetes.io/enforce=restricted
#   kubectl -n evenkeel create configmap evenkeel --from-file=evenkeel.yaml
#   kubectl -n evenkeel create secret generic evenkeel-ssh --from-file=id_ed25519 --from-file=known_hosts
#   kubectl apply -f docs/evenkeel-in-cluster.yaml
#
# So that single pods move without an outage, read the warning in rbac-start-first.yaml, and then:
#
#   kubectl apply -f docs/rbac-start-first.yaml
#   kubectl create clusterrolebinding evenkeel-in-cluster-start-first --clusterrole evenkeel-start-first --serviceaccount evenkeel:evenkeel
#
# In evenkeel.yaml, name the key and the known hosts:  ssh: {identity: /etc/ssh-key/id_ed25519, knownHosts: /etc/ssh-key/known_hosts}
#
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
# The metrics name nodes and workloads, and need no login. Only this namespace may read them.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: evenkeel
  namespace: evenkeel
spec:
  podSelector: {matchLabels: {app: evenkeel}}
  policyTypes: [Ingress]
  ingress:
  - from: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: "monitoring"}}}]
    ports:
    - port: 9464
    - port: 9465
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: evenkeel
  namespace: evenkeel
---
# The history, from which reports are made. The pod moves, so the volume must be attachable from every node that may run
# it. If your default StorageClass has local volumes, set `storageClassName`.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: evenkeel-state
  namespace: evenkeel
  annotations: {helm.sh/resource-policy: keep}
spec:
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 5Gi}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: evenkeel-pod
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
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: evenkeel-pod
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: evenkeel-pod
subjects:
- kind: ServiceAccount
  name: evenkeel
  namespace: evenkeel
---
# A Lease ensures that only one run is active. Evenkeel also reads the Leases to find the leaders of the control plane.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: evenkeel-pod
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
---
# Optional: the last heartbeat of a lost node, which dates the start of an outage. Without it, that start is up to a minute late.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: evenkeel-pod
  namespace: kube-node-lease
rules:
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: evenkeel-pod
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
  name: evenkeel-pod
  namespace: kube-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: evenkeel-pod
subjects:
- kind: ServiceAccount
  name: evenkeel
  namespace: evenkeel
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: evenkeel-pod
  namespace: kube-node-lease
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: evenkeel-pod
subjects:
- kind: ServiceAccount
  name: evenkeel
  namespace: evenkeel
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: evenkeel-pod
  namespace: evenkeel-probe
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: evenkeel-pod
subjects:
- kind: ServiceAccount
  name: evenkeel
  namespace: evenkeel
---
# When this pod is evicted, its replacement pod continues the run and the history.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: evenkeel
  namespace: evenkeel
spec:
  replicas: 1
  strategy: {type: Recreate}
  selector: {matchLabels: {app: evenkeel}}
  template:
    metadata:
      labels:
        app: evenkeel
        # No plan lets this pod wait for its own node: nothing would uncordon that node.
        evenkeel.io/runner: "true"
      annotations:
        kubectl.kubernetes.io/default-container: maintain
    spec:
      serviceAccountName: evenkeel
      # `watch` and `evenkeel pause` find a run by its process ID.
      shareProcessNamespace: true
      # With the settings of the containers, this meets the Pod Security level `restricted`.
      securityContext: {runAsNonRoot: true, fsGroup: 10001, seccompProfile: {type: RuntimeDefault}}
      # The grace period lets each node finish its current step.
      terminationGracePeriodSeconds: 900
      containers:
      - name: maintain
        image: localhost/evenkeel:2.0.0
        args: [maintain, --config, /etc/evenkeel/evenkeel.yaml, --metrics-listen, "0.0.0.0:9464"]
        ports: [{name: metrics, containerPort: 9464}]
        # Evenkeel contacts the API server before it listens. That request can take several minutes to fail.
        startupProbe: {tcpSocket: {port: metrics}, periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 300}
        # This probe fails only if the program hangs. A restart would not fix an unreachable API server or a halted run.
        livenessProbe: {httpGet: {path: /healthz, port: metrics}, periodSeconds: 60, timeoutSeconds: 10, failureThreshold: 5}
        env:
        # Evenkeel maintains the node of this pod last.
        - {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
        securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
        volumeMounts:
        - {name: settings, mountPath: /etc/evenkeel}
        - {name: state, mountPath: /var/lib/evenkeel}
        - {name: ssh, mountPath: /etc/ssh-key}
      - name: watch
        image: localhost/evenkeel:2.0.0
        args: [watch, --config, /etc/evenkeel/evenkeel.yaml, --metrics-listen, "0.0.0.0:9465"]
        ports: [{name: watch-metrics, containerPort: 9465}]
        # Evenkeel contacts the API server before it listens. That request can take several minutes to fail.
        startupProbe: {tcpSocket: {port: watch-metrics}, periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 300}
        securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
        volumeMounts:
        - {name: settings, mountPath: /etc/evenkeel}
        - {name: state, mountPath: /var/lib/evenkeel}
        - {name: ssh, mountPath: /etc/ssh-key}
      volumes:
      - {name: settings, configMap: {name: evenkeel}}
      - {name: state, persistentVolumeClaim: {claimName: evenkeel-state}}
      - {name: ssh, secret: {secretName: evenkeel-ssh, defaultMode: 0440}}
