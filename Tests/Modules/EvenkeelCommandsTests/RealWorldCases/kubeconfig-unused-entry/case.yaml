source: kubernetes-client/javascript
situation: >-
  A kubeconfig that kubectl reads: an entry that nobody uses has no value, or the file is UTF-16, as PowerShell writes it.
  Nothing listens at its server, so a refused connection shows that it was read.
runs:
  - run: evenkeel plan maintenance --kubeconfig plain
    exit: 1
    says: ["http://127.0.0.1:9: connection refused"]
  - run: evenkeel plan maintenance --kubeconfig null-user
    exit: 1
    says: ["http://127.0.0.1:9: connection refused"]
  - run: evenkeel plan maintenance --kubeconfig no-user
    exit: 1
    says: ["http://127.0.0.1:9: connection refused"]
  - run: evenkeel plan maintenance --kubeconfig utf16
    exit: 1
    says: ["http://127.0.0.1:9: connection refused"]
  - run: evenkeel plan maintenance --kubeconfig broken-user
    exit: 1
    says: ["http://127.0.0.1:9: connection refused"]
