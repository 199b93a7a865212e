situation: People decrypt files as they are read, so that no secret lies on the disk. Then a pipe stands where a file is meant.
runs:
  - run: cat snapshot.json | evenkeel plan maintenance --snapshot /dev/stdin --output json
    planned: [worker-1]
  - run: "echo 'policy: {maxOut: 7}' | evenkeel plan maintenance --snapshot snapshot.json --config /dev/stdin --output json"
    says: ['"maxOut" : "7"']
  - run: cat playbook.yaml | evenkeel plan maintenance --snapshot snapshot.json --playbook /dev/stdin --output json
    planned: [worker-1]
  - run: cat kubeconfig | evenkeel plan maintenance --kubeconfig /dev/stdin
    exit: 1
    says: ["http://127.0.0.1:9: connection refused"]
  - run: echo '[' | evenkeel exec --hosts-file /dev/stdin -- true
    exit: 1
    says: ["/dev/stdin:1: `[` is not a host name or address"]
