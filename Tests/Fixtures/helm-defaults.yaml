# Test data: the pods that popular Helm charts render with default values, reduced to their volumes and paths.
# `data` (a mount whose contents an eviction destroys and users would miss) is model-labelled.
- chart: ingress-nginx/ingress-nginx
  name: ingress-nginx-controller
  kind: Deployment
  replicas: 1
  app: ingress-nginx
  spec:
    containers: [{name: controller, image: registry.k8s.io/ingress-nginx/controller}]
- chart: traefik/traefik
  name: traefik
  kind: Deployment
  replicas: 1
  app: traefik
  spec:
    containers:
      - {name: traefik, image: docker.io/traefik,
         volumeMounts: [{name: data, mountPath: /data}, {name: tmp, mountPath: /tmp}]}
    volumes: [{name: data, emptyDir: {}}, {name: tmp, emptyDir: {}}]
- chart: argo/argo-cd
  name: argocd-server
  kind: Deployment
  replicas: 1
  app: argocd-server
  spec:
    containers:
      - {name: server, image: quay.io/argoproj/argocd,
         args: [/usr/local/bin/argocd-server],
         volumeMounts: [{name: plugins-home, mountPath: /home/argocd}, {name: tmp, mountPath: /tmp}]}
    volumes: [{name: plugins-home, emptyDir: {}}, {name: tmp, emptyDir: {}}]
- chart: argo/argo-cd
  name: argocd-repo-server
  kind: Deployment
  replicas: 1
  app: argocd-repo-server
  spec:
    initContainers:
      - {name: copyutil, image: quay.io/argoproj/argocd, volumeMounts: [{name: var-files, mountPath: /var/run/argocd}]}
    containers:
      - {name: repo-server, image: quay.io/argoproj/argocd,
         args: [/usr/local/bin/argocd-repo-server],
         env: [{name: HELM_CACHE_HOME, value: /helm-working-dir}, {name: HELM_CONFIG_HOME, value: /helm-working-dir},
           {name: HELM_DATA_HOME, value: /helm-working-dir}],
         volumeMounts: [{name: gpg-keyring, mountPath: /app/config/gpg/keys},
           {name: helm-working-dir, mountPath: /helm-working-dir},
           {name: plugins, mountPath: /home/argocd/cmp-server/plugins}, {name: tmp, mountPath: /tmp}]}
    volumes: [{name: gpg-keyring, emptyDir: {}}, {name: helm-working-dir, emptyDir: {}},
      {name: plugins, emptyDir: {}}, {name: tmp, emptyDir: {}}, {name: var-files, emptyDir: {}}]
- chart: argo/argo-cd
  name: argocd-application-controller
  kind: StatefulSet
  replicas: 1
  app: argocd-application-controller
  spec:
    containers:
      - {name: application-controller, image: quay.io/argoproj/argocd,
         args: [/usr/local/bin/argocd-application-controller],
         env: [{name: KUBECACHEDIR, value: /tmp/kubecache}],
         volumeMounts: [{name: argocd-home, mountPath: /home/argocd},
           {name: argocd-application-controller-tmp, mountPath: /tmp}]}
    volumes: [{name: argocd-home, emptyDir: {}}, {name: argocd-application-controller-tmp, emptyDir: {}}]
- chart: argo/argo-cd
  name: argocd-applicationset-controller
  kind: Deployment
  replicas: 1
  app: argocd-applicationset-controller
  spec:
    containers:
      - {name: applicationset-controller, image: quay.io/argoproj/argocd,
         args: [/usr/local/bin/argocd-applicationset-controller],
         volumeMounts: [{name: gpg-keyring, mountPath: /app/config/gpg/keys}, {name: tmp, mountPath: /tmp}]}
    volumes: [{name: gpg-keyring, emptyDir: {}}, {name: tmp, emptyDir: {}}]
- chart: argo/argo-cd
  name: argocd-dex-server
  kind: Deployment
  replicas: 1
  app: argocd-dex-server
  spec:
    initContainers:
      - {name: copyutil, image: quay.io/argoproj/argocd,
         command: [/bin/cp, -n, /usr/local/bin/argocd, /shared/argocd-dex],
         volumeMounts: [{name: static-files, mountPath: /shared}, {name: dexconfig, mountPath: /tmp}]}
    containers:
      - {name: dex-server, image: ghcr.io/dexidp/dex,
         command: [/shared/argocd-dex],
         volumeMounts: [{name: static-files, mountPath: /shared}, {name: dexconfig, mountPath: /tmp}]}
    volumes: [{name: static-files, emptyDir: {}}, {name: dexconfig, emptyDir: {}}]
- chart: argo/argo-cd
  name: argocd-redis
  kind: Deployment
  replicas: 1
  app: argocd-redis
  spec:
    containers: [{name: redis, image: ecr-public.aws.com/docker/library/redis}]
- chart: jetstack/cert-manager
  name: cert-manager
  kind: Deployment
  replicas: 1
  app: cert-manager
  spec:
    containers: [{name: cert-manager-controller, image: quay.io/jetstack/cert-manager-controller}]
- chart: jetstack/cert-manager
  name: cert-manager-webhook
  kind: Deployment
  replicas: 1
  app: webhook
  spec:
    containers: [{name: cert-manager-webhook, image: quay.io/jetstack/cert-manager-webhook}]
- chart: prometheus-community/kube-prometheus-stack
  name: prometheus-kube-prometheus-stack
  kind: StatefulSet
  replicas: 1
  app: prometheus
  data: /prometheus
  spec:
    initContainers:
      - {name: init-config-reloader, image: quay.io/prometheus-operator/prometheus-config-reloader,
         args: [--config-envsubst-file=/etc/prometheus/config_out/prometheus.env.yaml],
         volumeMounts: [{name: config-out, mountPath: /etc/prometheus/config_out}]}
    containers:
      - {name: prometheus, image: quay.io/prometheus/prometheus,
         args: [--config.file=/etc/prometheus/config_out/prometheus.env.yaml, --storage.tsdb.path=/prometheus],
         volumeMounts: [{name: config-out, mountPath: /etc/prometheus/config_out, readOnly: true},
           {name: prometheus-kube-prometheus-stack-prometheus-db, mountPath: /prometheus}]}
      - {name: config-reloader, image: quay.io/prometheus-operator/prometheus-config-reloader,
         args: [--config-envsubst-file=/etc/prometheus/config_out/prometheus.env.yaml],
         volumeMounts: [{name: config-out, mountPath: /etc/prometheus/config_out}]}
    volumes: [{name: config-out, emptyDir: {medium: Memory}},
      {name: prometheus-kube-prometheus-stack-prometheus-db, emptyDir: {}}]
- chart: prometheus-community/kube-prometheus-stack
  name: alertmanager-kube-prometheus-stack
  kind: StatefulSet
  replicas: 1
  app: alertmanager
  data: /alertmanager
  spec:
    initContainers:
      - {name: init-config-reloader, image: quay.io/prometheus-operator/prometheus-config-reloader,
         args: [--config-envsubst-file=/etc/alertmanager/config_out/alertmanager.env.yaml],
         volumeMounts: [{name: config-out, mountPath: /etc/alertmanager/config_out}]}
    containers:
      - {name: alertmanager, image: quay.io/prometheus/alertmanager,
         args: [--config.file=/etc/alertmanager/config_out/alertmanager.env.yaml, --storage.path=/alertmanager],
         volumeMounts: [{name: config-out, mountPath: /etc/alertmanager/config_out, readOnly: true},
           {name: alertmanager-kube-prometheus-stack-alertmanager-db, mountPath: /alertmanager}]}
      - {name: config-reloader, image: quay.io/prometheus-operator/prometheus-config-reloader,
         args: [--config-envsubst-file=/etc/alertmanager/config_out/alertmanager.env.yaml],
         volumeMounts: [{name: config-out, mountPath: /etc/alertmanager/config_out}]}
    volumes: [{name: config-out, emptyDir: {medium: Memory}},
      {name: alertmanager-kube-prometheus-stack-alertmanager-db, emptyDir: {}}]
- chart: prometheus-community/kube-prometheus-stack
  name: kube-prometheus-stack-grafana
  kind: Deployment
  replicas: 1
  app: grafana
  data: /var/lib/grafana
  spec:
    containers:
      - {name: grafana-sc-dashboard, image: quay.io/kiwigrid/k8s-sidecar,
         env: [{name: FOLDER, value: /tmp/dashboards}],
         volumeMounts: [{name: sc-dashboard-volume, mountPath: /tmp/dashboards}]}
      - {name: grafana-sc-datasources, image: quay.io/kiwigrid/k8s-sidecar,
         env: [{name: FOLDER, value: /etc/grafana/provisioning/datasources}],
         volumeMounts: [{name: sc-datasources-volume, mountPath: /etc/grafana/provisioning/datasources}]}
      - {name: grafana, image: docker.io/grafana/grafana,
         env: [{name: GF_PATHS_DATA, value: /var/lib/grafana/}, {name: GF_PATHS_LOGS, value: /var/log/grafana},
           {name: GF_PATHS_PLUGINS, value: /var/lib/grafana/plugins},
           {name: GF_PATHS_PROVISIONING, value: /etc/grafana/provisioning},
           {name: GF_UNIFIED_STORAGE_INDEX_PATH, value: /var/lib/grafana-search/bleve}],
         volumeMounts: [{name: storage, mountPath: /var/lib/grafana},
           {name: search, mountPath: /var/lib/grafana-search},
           {name: sc-dashboard-volume, mountPath: /tmp/dashboards},
           {name: sc-datasources-volume, mountPath: /etc/grafana/provisioning/datasources}]}
    volumes: [{name: sc-dashboard-volume, emptyDir: {}}, {name: sc-datasources-volume, emptyDir: {}},
      {name: storage, emptyDir: {}}, {name: search, emptyDir: {}}]
- chart: prometheus-community/prometheus
  name: prometheus-pushgateway
  kind: Deployment
  replicas: 1
  app: prometheus-pushgateway
  spec:
    containers:
      - {name: pushgateway, image: quay.io/prometheus/pushgateway,
         volumeMounts: [{name: storage-volume, mountPath: /data}]}
    volumes: [{name: storage-volume, emptyDir: {}}]
- chart: istio/istiod
  name: istiod
  kind: Deployment
  replicas: 1
  app: istiod
  spec:
    containers:
      - {name: discovery, image: docker.io/istio/pilot,
         volumeMounts: [{name: local-certs, mountPath: /var/run/secrets/istio-dns}]}
    volumes: [{name: local-certs, emptyDir: {medium: Memory}}]
- chart: istio/gateway
  name: istio-ingressgateway
  kind: Deployment
  replicas: 1
  app: istio-ingressgateway
  spec:
    containers:
      - {name: istio-proxy, image: docker.io/istio/proxyv2,
         volumeMounts: [{name: workload-socket, mountPath: /var/run/secrets/workload-spiffe-uds},
           {name: credential-socket, mountPath: /var/run/secrets/credential-uds},
           {name: workload-certs, mountPath: /var/run/secrets/workload-spiffe-credentials},
           {name: istio-data, mountPath: /var/lib/istio/data}, {name: istio-envoy, mountPath: /etc/istio/proxy}]}
    volumes: [{name: workload-socket, emptyDir: {}}, {name: credential-socket, emptyDir: {}},
      {name: workload-certs, emptyDir: {}}, {name: istio-data, emptyDir: {}},
      {name: istio-envoy, emptyDir: {medium: Memory}}]
- chart: istio/istiod
  name: istio-injected-app
  kind: Deployment
  replicas: 1
  app: istio-injected-app
  spec:
    initContainers: [{name: istio-init, image: docker.io/istio/proxyv2}]
    containers:
      - {name: app, image: registry.example.com/app}
      - {name: istio-proxy, image: docker.io/istio/proxyv2,
         volumeMounts: [{name: workload-socket, mountPath: /var/run/secrets/workload-spiffe-uds},
           {name: credential-socket, mountPath: /var/run/secrets/credential-uds},
           {name: workload-certs, mountPath: /var/run/secrets/workload-spiffe-credentials},
           {name: istio-data, mountPath: /var/lib/istio/data}, {name: istio-envoy, mountPath: /etc/istio/proxy}]}
    volumes: [{name: workload-socket, emptyDir: {}}, {name: credential-socket, emptyDir: {}},
      {name: workload-certs, emptyDir: {}}, {name: istio-data, emptyDir: {}},
      {name: istio-envoy, emptyDir: {medium: Memory}}]
- chart: linkerd/linkerd-control-plane
  name: linkerd-proxied-app
  kind: Deployment
  replicas: 1
  app: linkerd-proxied-app
  spec:
    initContainers:
      - {name: linkerd-init, image: cr.l5d.io/linkerd/proxy,
         command: [/usr/lib/linkerd/linkerd2-proxy-init],
         volumeMounts: [{name: linkerd-proxy-init-xtables-lock, mountPath: /run}]}
    containers:
      - {name: linkerd-proxy, image: cr.l5d.io/linkerd/proxy,
         env: [{name: LINKERD2_PROXY_IDENTITY_DIR, value: /var/run/linkerd/identity/end-entity}],
         volumeMounts: [{name: linkerd-identity-end-entity, mountPath: /var/run/linkerd/identity/end-entity}]}
      - {name: app, image: registry.example.com/app}
    volumes: [{name: linkerd-identity-end-entity, emptyDir: {medium: Memory}},
      {name: linkerd-proxy-init-xtables-lock, emptyDir: {}}]
- chart: metrics-server/metrics-server
  name: metrics-server
  kind: Deployment
  replicas: 1
  app: metrics-server
  spec:
    containers:
      - {name: metrics-server, image: registry.k8s.io/metrics-server/metrics-server,
         args: [--cert-dir=/tmp],
         volumeMounts: [{name: tmp, mountPath: /tmp}]}
    volumes: [{name: tmp, emptyDir: {}}]
- chart: external-dns/external-dns
  name: external-dns
  kind: Deployment
  replicas: 1
  app: external-dns
  spec:
    containers: [{name: external-dns, image: registry.k8s.io/external-dns/external-dns}]
- chart: fluxcd-community/flux2
  name: source-controller
  kind: Deployment
  replicas: 1
  app: source-controller
  spec:
    containers:
      - {name: manager, image: ghcr.io/fluxcd/source-controller,
         args: [--storage-path=/data],
         volumeMounts: [{name: data, mountPath: /data}, {name: tmp, mountPath: /tmp}]}
    volumes: [{name: data, emptyDir: {}}, {name: tmp, emptyDir: {}}]
- chart: fluxcd-community/flux2
  name: kustomize-controller
  kind: Deployment
  replicas: 1
  app: kustomize-controller
  spec:
    containers:
      - {name: manager, image: ghcr.io/fluxcd/kustomize-controller, volumeMounts: [{name: temp, mountPath: /tmp}]}
    volumes: [{name: temp, emptyDir: {}}]
- chart: kyverno/kyverno
  name: kyverno-admission-controller
  kind: Deployment
  replicas: 1
  app: kyverno-admission-controller
  spec:
    initContainers: [{name: kyverno-pre, image: reg.kyverno.io/kyverno/kyvernopre}]
    containers:
      - {name: kyverno, image: reg.kyverno.io/kyverno/kyverno,
         env: [{name: TUF_ROOT, value: /.sigstore}],
         volumeMounts: [{name: sigstore, mountPath: /.sigstore}]}
    volumes: [{name: sigstore, emptyDir: {}}]
- chart: kedacore/keda
  name: keda-operator
  kind: Deployment
  replicas: 1
  app: keda-operator
  spec:
    containers: [{name: keda-operator, image: ghcr.io/kedacore/keda, command: [/keda], args: [--cert-dir=/certs]}]
- chart: kedacore/keda
  name: keda-operator-metrics-apiserver
  kind: Deployment
  replicas: 1
  app: keda-operator-metrics-apiserver
  spec:
    containers:
      - {name: keda-operator-metrics-apiserver, image: ghcr.io/kedacore/keda-metrics-apiserver,
         command: [/keda-adapter],
         args: [--cert-dir=/certs]}
- chart: vmware-tanzu/velero
  name: velero
  kind: Deployment
  replicas: 1
  app: velero
  spec:
    containers:
      - {name: velero, image: docker.io/velero/velero,
         command: [/velero],
         env: [{name: VELERO_SCRATCH_DIR, value: /scratch}, {name: LD_LIBRARY_PATH, value: /plugins}],
         volumeMounts: [{name: plugins, mountPath: /plugins}, {name: scratch, mountPath: /scratch}]}
    volumes: [{name: plugins, emptyDir: {}}, {name: scratch, emptyDir: {}}]
- chart: grafana/loki
  name: loki-gateway
  kind: Deployment
  replicas: 1
  app: loki
  spec:
    containers:
      - {name: nginx, image: docker.io/nginxinc/nginx-unprivileged,
         volumeMounts: [{name: tmp, mountPath: /tmp},
           {name: docker-entrypoint-d-override, mountPath: /docker-entrypoint.d}]}
    volumes: [{name: tmp, emptyDir: {}}, {name: docker-entrypoint-d-override, emptyDir: {}}]
- chart: grafana/loki
  name: loki-chunks-cache
  kind: StatefulSet
  replicas: 1
  app: loki
  spec:
    containers: [{name: memcached, image: memcached}, {name: exporter, image: prom/memcached-exporter}]
- chart: grafana/loki
  name: loki-write
  kind: StatefulSet
  replicas: 3
  app: loki
  spec:
    containers: [{name: loki, image: docker.io/grafana/loki, volumeMounts: [{name: data, mountPath: /var/loki}]}]
    volumes: [{name: data, persistentVolumeClaim: {claimName: data-loki-write-0}}]
- chart: grafana/loki
  name: loki-backend
  kind: StatefulSet
  replicas: 3
  app: loki
  spec:
    containers:
      - {name: loki, image: docker.io/grafana/loki,
         volumeMounts: [{name: tmp, mountPath: /tmp}, {name: data, mountPath: /var/loki},
           {name: sc-rules-volume, mountPath: /rules}]}
      - {name: loki-sc-rules, image: docker.io/kiwigrid/k8s-sidecar,
         env: [{name: FOLDER, value: /rules}],
         volumeMounts: [{name: tmp, mountPath: /tmp}, {name: sc-rules-volume, mountPath: /rules}]}
    volumes: [{name: tmp, emptyDir: {}}, {name: data, persistentVolumeClaim: {claimName: data-loki-backend-0}},
      {name: sc-rules-volume, emptyDir: {}}]
- chart: harbor/harbor
  name: harbor-core
  kind: Deployment
  replicas: 1
  app: harbor
  spec:
    containers:
      - {name: core, image: docker.io/goharbor/harbor-core, volumeMounts: [{name: psc, mountPath: /etc/core/token}]}
    volumes: [{name: psc, emptyDir: {}}]
- chart: harbor/harbor
  name: harbor-jobservice
  kind: Deployment
  replicas: 1
  app: harbor
  spec:
    containers:
      - {name: jobservice, image: docker.io/goharbor/harbor-jobservice,
         volumeMounts: [{name: job-logs, mountPath: /var/log/jobs}]}
    volumes: [{name: job-logs, persistentVolumeClaim: {claimName: harbor-jobservice}}]
- chart: codecentric/keycloakx
  name: keycloakx
  kind: StatefulSet
  replicas: 1
  app: keycloakx
  spec:
    containers: [{name: keycloak, image: quay.io/keycloak/keycloak}]
- chart: bitnami/keycloak
  name: bitnami-keycloak
  kind: StatefulSet
  replicas: 1
  app: keycloak
  spec:
    initContainers:
      - {name: prepare-write-dirs, image: docker.io/bitnami/keycloak,
         command: [/bin/bash],
         volumeMounts: [{name: empty-dir, mountPath: /emptydir}]}
    containers:
      - {name: keycloak, image: docker.io/bitnami/keycloak,
         volumeMounts: [{name: empty-dir, mountPath: /tmp, subPath: tmp-dir},
           {name: empty-dir, mountPath: /bitnami/keycloak, subPath: app-volume-dir},
           {name: empty-dir, mountPath: /opt/bitnami/keycloak/conf, subPath: app-conf-dir},
           {name: empty-dir, mountPath: /opt/bitnami/keycloak/lib/quarkus, subPath: app-quarkus-dir},
           {name: empty-dir, mountPath: /opt/bitnami/keycloak/data, subPath: app-data-dir},
           {name: empty-dir, mountPath: /opt/bitnami/keycloak/providers, subPath: app-providers-dir},
           {name: empty-dir, mountPath: /opt/bitnami/keycloak/themes, subPath: app-themes-dir}]}
    volumes: [{name: empty-dir, emptyDir: {}}]
- chart: bitnami/postgresql
  name: postgresql
  kind: StatefulSet
  replicas: 1
  app: postgresql
  spec:
    containers:
      - {name: postgresql, image: docker.io/bitnami/postgresql,
         env: [{name: POSTGRESQL_VOLUME_DIR, value: /bitnami/postgresql},
           {name: PGDATA, value: /bitnami/postgresql/data}],
         volumeMounts: [{name: empty-dir, mountPath: /tmp, subPath: tmp-dir},
           {name: empty-dir, mountPath: /opt/bitnami/postgresql/conf, subPath: app-conf-dir},
           {name: empty-dir, mountPath: /opt/bitnami/postgresql/tmp, subPath: app-tmp-dir},
           {name: dshm, mountPath: /dev/shm}, {name: data, mountPath: /bitnami/postgresql}]}
    volumes: [{name: empty-dir, emptyDir: {}}, {name: dshm, emptyDir: {medium: Memory}},
      {name: data, persistentVolumeClaim: {claimName: data-postgresql-0}}]
- chart: bitnami/redis
  name: redis-master
  kind: StatefulSet
  replicas: 1
  app: redis
  spec:
    containers:
      - {name: redis, image: docker.io/bitnami/redis,
         command: [/bin/bash],
         args: [/opt/bitnami/scripts/start-scripts/start-master.sh],
         volumeMounts: [{name: redis-data, mountPath: /data},
           {name: empty-dir, mountPath: /opt/bitnami/redis/etc/, subPath: app-conf-dir},
           {name: empty-dir, mountPath: /tmp, subPath: tmp-dir}]}
    volumes: [{name: redis-data, persistentVolumeClaim: {claimName: redis-data-redis-master-0}},
      {name: empty-dir, emptyDir: {}}]
- chart: bitnami/redis
  name: redis-replicas
  kind: StatefulSet
  replicas: 3
  app: redis
  spec:
    containers:
      - {name: redis, image: docker.io/bitnami/redis,
         command: [/bin/bash],
         args: [/opt/bitnami/scripts/start-scripts/start-replica.sh],
         volumeMounts: [{name: redis-data, mountPath: /data},
           {name: empty-dir, mountPath: /opt/bitnami/redis/etc, subPath: app-conf-dir},
           {name: empty-dir, mountPath: /tmp, subPath: tmp-dir}]}
    volumes: [{name: redis-data, persistentVolumeClaim: {claimName: redis-data-redis-replicas-0}},
      {name: empty-dir, emptyDir: {}}]
- chart: bitnami/nginx
  name: bitnami-nginx
  kind: Deployment
  replicas: 1
  app: nginx
  spec:
    initContainers:
      - {name: preserve-logs-symlinks, image: docker.io/bitnami/nginx,
         command: [/bin/bash],
         volumeMounts: [{name: empty-dir, mountPath: /emptydir}]}
    containers:
      - {name: nginx, image: docker.io/bitnami/nginx,
         volumeMounts: [{name: empty-dir, mountPath: /tmp, subPath: tmp-dir},
           {name: empty-dir, mountPath: /opt/bitnami/nginx/conf, subPath: app-conf-dir},
           {name: empty-dir, mountPath: /opt/bitnami/nginx/logs, subPath: app-logs-dir},
           {name: empty-dir, mountPath: /opt/bitnami/nginx/tmp, subPath: app-tmp-dir}]}
    volumes: [{name: empty-dir, emptyDir: {}}]
- chart: hashicorp/vault
  name: vault
  kind: StatefulSet
  replicas: 1
  app: vault
  spec:
    containers:
      - {name: vault, image: hashicorp/vault,
         env: [{name: HOME, value: /home/vault}],
         volumeMounts: [{name: data, mountPath: /vault/data}, {name: home, mountPath: /home/vault}]}
    volumes: [{name: data, persistentVolumeClaim: {claimName: data-vault-0}}, {name: home, emptyDir: {}}]
- chart: hashicorp/vault
  name: vault-agent-injector
  kind: Deployment
  replicas: 1
  app: vault-agent-injector
  spec:
    containers: [{name: sidecar-injector, image: hashicorp/vault-k8s}]
- chart: open-telemetry/opentelemetry-collector
  name: opentelemetry-collector
  kind: Deployment
  replicas: 1
  app: opentelemetry-collector
  spec:
    containers: [{name: opentelemetry-collector, image: otel/opentelemetry-collector-k8s}]
- chart: kubernetes-dashboard/kubernetes-dashboard
  name: kubernetes-dashboard-api
  kind: Deployment
  replicas: 1
  app: kubernetes-dashboard-api
  spec:
    containers:
      - {name: kubernetes-dashboard-api, image: docker.io/kubernetesui/dashboard-api,
         volumeMounts: [{name: tmp-volume, mountPath: /tmp}]}
    volumes: [{name: tmp-volume, emptyDir: {}}]
- chart: kubernetes-dashboard/kubernetes-dashboard
  name: kubernetes-dashboard-web
  kind: Deployment
  replicas: 1
  app: kubernetes-dashboard-web
  spec:
    containers:
      - {name: kubernetes-dashboard-web, image: docker.io/kubernetesui/dashboard-web,
         volumeMounts: [{name: tmp-volume, mountPath: /tmp}]}
    volumes: [{name: tmp-volume, emptyDir: {}}]
- chart: kubernetes-dashboard/kubernetes-dashboard
  name: kubernetes-dashboard-auth
  kind: Deployment
  replicas: 1
  app: kubernetes-dashboard-auth
  spec:
    containers:
      - {name: kubernetes-dashboard-auth, image: docker.io/kubernetesui/dashboard-auth,
         volumeMounts: [{name: tmp-volume, mountPath: /tmp}]}
    volumes: [{name: tmp-volume, emptyDir: {}}]
- chart: kubernetes-dashboard/kubernetes-dashboard
  name: kubernetes-dashboard-metrics-scraper
  kind: Deployment
  replicas: 1
  app: kubernetes-dashboard-metrics-scraper
  spec:
    containers:
      - {name: kubernetes-dashboard-metrics-scraper, image: docker.io/kubernetesui/dashboard-metrics-scraper,
         volumeMounts: [{name: tmp-volume, mountPath: /tmp}]}
    volumes: [{name: tmp-volume, emptyDir: {}}]
- chart: kubernetes-dashboard/kubernetes-dashboard
  name: kubernetes-dashboard-kong
  kind: Deployment
  replicas: 1
  app: kong
  spec:
    initContainers:
      - {name: clear-stale-pid, image: kong,
         command: [rm, -vrf, $(KONG_PREFIX)/pids],
         volumeMounts: [{name: kubernetes-dashboard-kong-prefix-dir, mountPath: /kong_prefix/},
           {name: kubernetes-dashboard-kong-tmp, mountPath: /tmp}]}
    containers:
      - {name: proxy, image: kong,
         env: [{name: KONG_PREFIX, value: /kong_prefix/}],
         volumeMounts: [{name: kubernetes-dashboard-kong-prefix-dir, mountPath: /kong_prefix/},
           {name: kubernetes-dashboard-kong-tmp, mountPath: /tmp}]}
    volumes: [{name: kubernetes-dashboard-kong-prefix-dir, emptyDir: {}},
      {name: kubernetes-dashboard-kong-tmp, emptyDir: {}}]
- chart: longhorn/longhorn
  name: longhorn-ui
  kind: Deployment
  replicas: 2
  app: longhorn
  spec:
    containers:
      - {name: longhorn-ui, image: longhornio/longhorn-ui,
         volumeMounts: [{name: nginx-cache, mountPath: /var/cache/nginx/},
           {name: nginx-config, mountPath: /var/config/nginx/}, {name: var-run, mountPath: /var/run/}]}
    volumes: [{name: nginx-cache, emptyDir: {}}, {name: nginx-config, emptyDir: {}}, {name: var-run, emptyDir: {}}]
- chart: rancher-stable/rancher
  name: rancher
  kind: Deployment
  replicas: 3
  app: rancher
  spec:
    containers: [{name: rancher, image: rancher/rancher}]
- chart: cilium/cilium
  name: hubble-ui
  kind: Deployment
  replicas: 1
  app: hubble-ui
  spec:
    containers:
      - {name: frontend, image: quay.io/cilium/hubble-ui, volumeMounts: [{name: tmp-dir, mountPath: /tmp}]}
      - {name: backend, image: quay.io/cilium/hubble-ui-backend}
    volumes: [{name: tmp-dir, emptyDir: {}}]
- chart: bitnami/thanos
  name: thanos-compactor
  kind: Deployment
  replicas: 1
  app: thanos
  spec:
    containers:
      - {name: compactor, image: docker.io/bitnami/thanos,
         args: [--data-dir=/data],
         volumeMounts: [{name: data, mountPath: /data}]}
    volumes: [{name: data, persistentVolumeClaim: {claimName: thanos-compactor}}]
- chart: bitnami/thanos
  name: thanos-storegateway
  kind: StatefulSet
  replicas: 1
  app: thanos
  spec:
    containers:
      - {name: storegateway, image: docker.io/bitnami/thanos,
         args: [--data-dir=/data],
         volumeMounts: [{name: data, mountPath: /data}]}
    volumes: [{name: data, persistentVolumeClaim: {claimName: data-thanos-storegateway-0}}]
