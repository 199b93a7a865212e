#!/bin/bash
# Prints four workloads that answer HTTP through a Service. client.py has their addresses.
set -eu

# workload KIND NAME REPLICAS ADDRESS SECONDS-TO-START SECONDS-TO-END [BUDGET]
workload() {
  cat <<YAML
---
apiVersion: apps/v1
kind: $1
metadata: {name: $2, namespace: shop}
spec:
  replicas: $3
  selector: {matchLabels: {app: $2}}
  template:
    metadata: {labels: {app: $2}}
    spec:
      containers:
      - name: app
        image: registry.k8s.io/lab/busybox:1
        command:
        - sh
        - -c
        - trap "sleep $6; exit 0" TERM; sleep $5; mkdir /www; hostname >/www/index.html; httpd -f -p 8080 -h /www & wait
        readinessProbe: {httpGet: {port: 8080}, periodSeconds: 1, timeoutSeconds: 3}
        resources: {requests: {cpu: 50m, memory: 16Mi}}
---
apiVersion: v1
kind: Service
metadata: {name: $2, namespace: shop}
spec: {selector: {app: $2}, clusterIP: $4, ports: [{port: 80, targetPort: 8080}]}
YAML
  [ -z "${7:-}" ] || cat <<YAML
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: $2, namespace: shop}
spec: {$7, selector: {matchLabels: {app: $2}}}
YAML
}

printf '%s\n' 'apiVersion: v1' 'kind: Namespace' 'metadata: {name: shop}'
# The replicated workloads serve for 3 more seconds after SIGTERM, until kube-proxy has removed their endpoint.
workload Deployment web 3 10.96.0.101 1 3 'maxUnavailable: 1'
workload StatefulSet db 2 10.96.0.102 1 3 'minAvailable: 1'
workload Deployment cart 2 10.96.0.103 2 3
# `solo` has an outage whenever its pod moves. The outage is longer than the 3-second tolerance of the report check.
workload Deployment solo 1 10.96.0.104 5 0
