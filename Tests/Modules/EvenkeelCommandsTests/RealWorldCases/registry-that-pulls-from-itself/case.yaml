source: zarf-dev/zarf#3001
situation: All images come from a registry that is one pod on w-2. Its own image has the same address, and only w-2 has it.
runs:
  - run: evenkeel plan maintenance --selector '!node-role.kubernetes.io/control-plane' --snapshot cluster.json.gz --output json
    blocked: [w-2]
    findings: [impossible-budget zarf/zarf-docker-registry, image-unavailable zarf/zarf-docker-registry]
    says: [comes from the registry that the pod itself runs, "preload the image on the nodes that the pod may move to (w-1, w-3"]
  - run: >-
      evenkeel plan maintenance --selector '!node-role.kubernetes.io/control-plane' --snapshot cluster.json.gz --output json
      --waive 'impossible-budget zarf/zarf-docker-registry until 2099-01-01: a minute is fine'
    planned: [w-1, w-2, w-3]
    findings: [image-unavailable zarf/zarf-docker-registry, registry-outage zarf/zarf-docker-registry]
  - run: evenkeel plan maintenance --selector '!node-role.kubernetes.io/control-plane' --snapshot cluster.json.gz
    says: ["registry:3.0.0"]
  - run: >-
      evenkeel snapshot --snapshot cluster.json.gz --anonymous -o small.json.gz &&
      evenkeel plan maintenance --selector '!node-role.kubernetes.io/control-plane' --snapshot small.json.gz --output json
    findings: [image-unavailable]
  - run: evenkeel plan maintenance --selector '!node-role.kubernetes.io/control-plane' --snapshot copied.json.gz --output json
    noFindings: [image-unavailable]
  # zot, which the nodes reach at the address of its Service.
  - run: evenkeel plan maintenance --selector '!node-role.kubernetes.io/control-plane' --snapshot cluster-ip.json.gz --output json
    planned: [w-1, w-2, w-3]
    findings: [image-unavailable images/zot]
  # Gitea with imagePullPolicy Always. No copy of its image helps.
  - run: evenkeel plan maintenance --selector '!node-role.kubernetes.io/control-plane' --snapshot pulled-always.json.gz --output json
    blocked: [w-2]
    findings: [image-unavailable forge/gitea]
    says: [IfNotPresent]
