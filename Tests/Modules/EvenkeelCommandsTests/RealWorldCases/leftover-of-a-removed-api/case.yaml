source: vadimkim/cert-manager-webhook-hetzner#75
situation: An add-on has written its FlowSchema by an API that 1.32 no longer serves. Those of Kubernetes are there too.
runs:
  - run: evenkeel plan upgrade --to 1.32.3 --snapshot cluster.json.gz --output json
    planned: [cp-1, w-1, w-2, w-3]
    blocked: []
    findings: [removed-api]
    says: [FlowSchema dns-solver, "use this API to flowcontrol.apiserver.k8s.io/v1\""]
    neverSays: [FlowSchema catch-all, FlowSchema probes, FlowSchema system]
