replicaCount: 2
image: {repository: web}
service: {type: ClusterIP}
ingress: {}
nodeSelector: {}
