# Runs `evenkeel maintain` inside the cluster that it maintains, with the image from `make packages`.
#
#   kubectl create namespace evenkeel
#   kubectl label namespace evenkeel pod-security.kubernetes.io/enforce=restricted
#   kubectl -n evenkeel create configmap evenkeel --from-file=evenkeel.yaml
#   kubectl -n evenkeel create secret generic evenkeel-ssh --from-file=id_ed25519 --from-file=known_hosts
#   kubectl apply -f docs/rbac.yaml -f docs/evenkeel-in-cluster.yaml
#
# So that single pods move without an outage, read the warning in rbac-start-first.yaml, and then:
#
#   kubectl apply -f docs/rbac-start-first.yaml
#   kubectl create clusterrolebinding evenkeel-in-cluster-start-first --clusterrole evenkeel-start-first --serviceaccount evenkeel:evenkeel
#
# In evenkeel.yaml, name the key and the known hosts:  ssh: {identity: /etc/ssh-key/id_ed25519, knownHosts: /etc/ssh-key/known_hosts}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: evenkeel
  namespace: evenkeel
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: evenkeel-in-cluster
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: evenkeel}
subjects: [{kind: ServiceAccount, name: evenkeel, namespace: evenkeel}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: evenkeel-in-cluster
  namespace: kube-system
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: evenkeel}
subjects: [{kind: ServiceAccount, name: evenkeel, namespace: evenkeel}]
---
# For the last heartbeat of a lost node.
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: evenkeel-in-cluster
  namespace: kube-node-lease
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: evenkeel}
subjects: [{kind: ServiceAccount, name: evenkeel, namespace: evenkeel}]
---
# For the probe pod. Delete this binding if you have deleted the probe pod's part of rbac.yaml.
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: evenkeel-in-cluster
  namespace: evenkeel-probe
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: evenkeel}
subjects: [{kind: ServiceAccount, name: evenkeel, namespace: evenkeel}]
---
# The records of runs, from which reports are made. The pod moves, so the volume must be attachable from every node that may run
# it. If your default StorageClass has local volumes, set `storageClassName`.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: evenkeel-state
  namespace: evenkeel
spec:
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 5Gi}}
---
# The metrics name nodes and workloads, and need no login. Only the namespace `monitoring` may read them: name yours.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: evenkeel
  namespace: evenkeel
spec:
  podSelector: {matchLabels: {app: evenkeel}}
  policyTypes: [Ingress]
  ingress:
  - from: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}}]
    ports: [{port: metrics}]
---
# When this pod is evicted, its replacement pod continues the run from the state that is stored in the cluster.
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
    # With the second label, no plan lets this pod wait for its own node: nothing would uncordon that node.
    metadata: {labels: {app: evenkeel, evenkeel.io/runner: "true"}}
    spec:
      serviceAccountName: evenkeel
      # With the settings of the container, this meets the Pod Security level `restricted`.
      securityContext: {runAsNonRoot: true, fsGroup: 10001, seccompProfile: {type: RuntimeDefault}}
      # The grace period lets each node finish its current step.
      terminationGracePeriodSeconds: 900
      containers:
      - name: evenkeel
        image: localhost/evenkeel:1.2.0
        # If your pods have only IPv6 addresses, listen at "[::]:9464".
        args: [maintain, --config, /etc/evenkeel/evenkeel.yaml, --metrics-listen, "0.0.0.0:9464"]
        ports: [{name: metrics, containerPort: 9464}]
        # Evenkeel contacts the API server before it listens. That request can take several minutes to fail.
        startupProbe: {httpGet: {path: /healthz, port: metrics}, periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 300}
        # This probe fails only if the program hangs. A restart would not fix an unreachable API server or a halted run.
        livenessProbe: {httpGet: {path: /healthz, port: metrics}, periodSeconds: 60, timeoutSeconds: 10, failureThreshold: 5}
        securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
        env:
        # Evenkeel maintains the node of this pod last.
        - {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
        volumeMounts:
        - {name: settings, mountPath: /etc/evenkeel}
        - {name: ssh, mountPath: /etc/ssh-key}
        - {name: state, mountPath: /var/lib/evenkeel}
      volumes:
      - {name: settings, configMap: {name: evenkeel}}
      - {name: ssh, secret: {secretName: evenkeel-ssh, defaultMode: 0440}}
      - {name: state, persistentVolumeClaim: {claimName: evenkeel-state}}
