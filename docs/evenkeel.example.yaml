# Every key with its default. Copy the lines that you need, not the whole file. docs/configuration.md explains each key.
#
# Some keys have no entries by default, and show examples here that do not fit your cluster: `balancer`, `nodes`, `gates`, `hooks`,
# `switchOver`, `objectives` and `probes`, and under `policy` the keys `pools`, `canary` and `waivers`. A key without a value has its
# default.

cluster:                          # the cluster's name in plans and reports; default: its name in the kubeconfig

kubernetes:
  kubeconfig:                     # default: $KUBECONFIG, else ~/.kube/config
  context:                        # default: the kubeconfig's current context
  endpoints: []                   # URLs of API servers, used one after another; default: the kubeconfig's server
  via: []                         # nodes through which the API is reached, each [USER@]NODE[:PORT]
  requestsPerSecond: 50           # sustained API requests per second
  burst: 100                      # how many requests at once after a pause
  nodeConditions:                 # true | false: nodes show their maintenance; default: true from Kubernetes 1.37 on

swarm:                            # in place of kubernetes, for a Docker Swarm
  via:                            # managers through which it is reached, each [USER@]NODE[:PORT]
  socket:                         # on a manager itself: the socket of its engine

compose:                          # in place of kubernetes, for Docker Compose on several hosts
  hosts:                          # each [USER@]HOST[:PORT]

ecs:                              # in place of kubernetes, for AWS ECS on your own instances
  cluster:                        # its name or ARN
  region:                         # default: that of the environment or the profile
  profile:                        # a profile of the AWS CLI; default: the environment's credentials
  endpoint:                       # default: AWS's own; a URL, for example of a VPC endpoint

balancer:                         # the load balancer in front of the Kubernetes nodes or Compose hosts; default: none
  via: [lb-1]                     # where the commands run; default: on this machine
  out: touch /etc/lb/out/$HOST    # stops new connections to the host
  idle: "! ss -Htn | grep -q $HOST"                     # succeeds when the host has no connections left
  in: rm -f /etc/lb/out/$HOST     # sends traffic to the host again
  haproxy:                        # in place of the three commands: a socket such as /run/haproxy/admin.sock
  servers: [web/$HOST]            # with haproxy: the servers, each BACKEND/SERVER

ca:                               # a file with more certificate authorities; default: none
secrets:                          # a private file with secret inputs of playbooks, as NAME=VALUE; default: none
resetCommand:                     # resets the machine of $NODE once, if it hangs in a reboot; default: none
allowOperatorSteps: false         # true: a takeover or an order may run steps with `on: operator` on this computer

nodeCommands:                     # your commands for each node, on this computer; the run waits for them
  beforeDrain:                    # if it fails, the node stays in service; default: none
  afterReturn:                    # also runs after a failure and an abort; default: none
  timeout: 2m

ssh:
  user:                           # keys without a value: as for `ssh NODE`
  port:
  identity:
  agent: true                     # true: try the keys of your SSH agent first
  knownHosts:
  acceptNewHostKeys: false        # true: trust new servers, and add them to knownHosts
  jump:                           # jump hosts, first to last, each [USER@]HOST[:PORT]
  become: sudo                    # sudo | none; ignored if the user is root
  sudoPasswordFile:               # mode 600, the password in its first line; default: sudo needs none
  connectTimeout: 10s
  stagingFolder:                  # on the nodes, if the user's home is too small for uploads
  config:                         # in place of ~/.ssh/config and /etc/ssh/ssh_config

nodes:                            # default: none
  - match: {name: worker-17}      # a name, or a pattern such as worker-*
    ssh: {host: 10.20.0.117, port: 2222, user: ops, identity: ~/.ssh/worker-17, jump: [bastion]}
  - match: {label: "pool=gpu,!spot"}
    ssh: {user: gpu-admin}

machines:                         # machines of the control plane that are no Nodes; default: none
  - {name: etcd-1, address: 10.20.0.31, role: etcd}    # role: etcd | controller

policy:
  maxOut: 10%                     # N | N% of the cluster's nodes
  perZone:                        # N | N% of each zone's nodes; default: no limit
  pools:                          # default: none
    - {label: pool=gpu, maxOut: 1}
  oneZoneAtATime: false
  defaultBudget: 1                # none | N | N%
  canary: {nodes: 1, soak: 5m}    # default: none
  jobs: evict                     # evict | wait:DURATION | never
  skip: []                        # nodes to leave alone
  steering: true                  # true: pods prefer nodes that are done
  rebalance: false                # true: move some pods to emptier nodes after the last node
  startFirst:                     # single pods start on another node before they stop; empty: where RBAC and the PDB allow it
  checkConnections: true          # true: connections that worked before a maintenance must work afterwards
  watchFirstNode:                 # how long the first node is watched after its last step; empty: 40s for most playbooks
  alwaysDrain: false              # true: also drain for updates that could be installed in place
  kexec: false                    # true: reboot by kexec, without the firmware, where that is safe
  pullImages: true                # true: other nodes pull the images of a last healthy pod before it moves
  waivers:                        # default: none
    - {rule: bare-pod, subject: shop/debug, until: 2099-12-24, reason: nobody needs it after the move}
  maxFailures: 1                  # no new node starts after this many nodes have failed
  onFailure: undo                 # undo | hold
  onDrift: replan                 # replan | halt
  pace: eager                     # eager | wave
  drainAhead: none                # none | N | N%: with pace: eager, drained while maxOut nodes are in maintenance
  podsAtOnce: none                # none | N: pods that may be leaving at once, over all nodes
  onWindowClose: finish           # finish | pause

windows: []                       # when waves may start, for example "Sat 01:00-05:00 Asia/Seoul"; default: always
freezes:                          # nothing starts in these periods; default: none
  - {from: 2027-12-15, to: 2028-01-05, reason: year-end closing, timeZone: Asia/Seoul}

gates:                            # checks that must succeed before a run continues; default: none
  - {name: errors, at: [waves], prometheus: "sum(rate(http_5xx[5m])) or vector(0)", server: "http://prometheus:9090", below: 1, timeout: 5m, stable: 2m}
  - {name: traffic, at: [waves, end], prometheus: "sum(rate(http_ok[5m]))", server: "http://prometheus:9090", above: 10}
  - {name: shop, at: [waves, end], http: "https://shop.internal/healthz"}
  - {name: database, tcp: "db.internal:5432"}
  - {name: backup, at: [campaign], command: "test -e /var/backups/today"}
  - {name: driver, at: [nodes], command: "nvidia-smi", via: $NODE}                # over SSH, on the node itself
  - {name: promise, objective: shop/web, below: 14.4, over: 1h}                   # closed if its error budget burns too fast, or without data
  - {name: control plane, controlPlane: true}
  - {name: pods, at: [campaign, end], workloads: true}                            # every workload has all of its pods Ready
  - {name: change approved, at: [campaign], approval: /etc/evenkeel/approved, timeout: 12h}

hooks:                            # notifications; default: none
  - {on: [halted, finished], webhook: "https://hooks.internal/evenkeel", timeout: 10s, retries: 3}
  - {on: [nodeFailed], command: "logger -t evenkeel"}
  - {on: [started, halted], webhook: "https://chat.internal/hooks/ops", body: {text: "{{cluster}}: {{text}}"}}

switchOver:                       # before a database's primary is evicted; default: none
  command: /etc/evenkeel/switch-over.sh
  timeout: 2m

timeouts:
  drain: 30m
  pod:                            # for one pod to end; default: as long as the drain
  nodeReady: 10m
  recover: 15m

objectives:                       # default: none
  - {workload: shop/web, availability: 99.95%, window: 30d, maintenance: counted}   # counted | excluded
  - {name: Shop, workload: shop/*, selector: tier=gold, availability: 99.9%, appliesTo: each}   # by a label of the pods; average | each

report:                           # names on a report; default: nothing
  customer:
  contract:
  vendor:

probes:                           # checks of workloads, as their users see them; default: none
  - {workload: shop/web, http: "https://shop.internal/healthz", status: 200-399, body: ok, every: 500ms, timeout: 2s}
  - {workload: shop/web, name: inside, tcp: "10.20.8.7:443", via: worker-17}        # from a node, over SSH
  - {workload: shop/queue, command: "redis-cli -h queue.internal ping", every: 1s}
  - {workload: shop/web, prometheus: "max(probe_success{job='shop'})", server: "http://prometheus:9090", atLeast: 1, every: 15s}

orders:                           # for `evenkeel agent`, at a closed site
  site:                           # the site's name in its reports; default: the cluster's name
  from:                           # a folder with orders, the URL of a Git repository, or https://HOST/FOLDER/
  branch: orders                  # with a repository: the branch that has the orders
  reports:                        # a folder for reports, a branch of the same repository, or a URL that accepts files by PUT
  signers:                        # a file that lists who may sign, as in ssh-keygen(1)
  allowPrograms: false            # true: an order may replace the agent's program
  allowNodeCommands: true         # false: the run of an order uses neither nodeCommands nor resetCommand
  uploadFolders:                  # the folders of this site from which orders may upload; default: none
  allowedFiles:                   # secrets or keys of this site that orders may upload; default: none
  silentAfter: 2h                 # after this time without a report, the desk counts the site as silent
  sendLogs: false                 # true: the log of a failed node leaves the site, with secrets masked
  sendPlans: false                # true: the site's plan for an order leaves the site
  sendReports: false              # true: the report and the evidence of each month leave the site
  timeZone:                       # of those months; default: that of this computer
  approvals: 1                    # how many of them must have signed
  key:                            # the SSH key that signs the reports; default: one that the agent generates
  every: 5m

maintenance:                      # for `evenkeel maintain`
  - playbook: os-patch
    name: patches                 # default: the name of the file
    inputs: {}                    # values for the playbook's inputs
    selector: pool=web            # default: all nodes
    windows: ["Sat 01:00-05:00 Asia/Seoul"]               # default: the windows above
    maxOut: 2                     # default: policy.maxOut
    onObstacle: skip              # skip | halt
    paused: false
    skip: [2099-01-02]            # days on which it does not start

deadMachines:                     # `evenkeel maintain` frees the pods of machines that are off; default: it does not
  offCheck: ipmitool -H "bmc-$NODE" power status | grep -q off
  after: 10m
  perDay: 1
