extension Finding {
    /// The rules that produce findings. The raw values are stored in plan files.
    package enum Rule: String, Hashable, Sendable, Codable, CaseIterable {
        /// All pods of the cluster's DNS server are down at once.
        case dnsOutage = "dns-outage"
        /// All pods of an ingress controller are down at once.
        case ingressOutage = "ingress-outage"
        /// All pods of a registry are down at once, and other workloads pull their images from it.
        case registryOutage = "registry-outage"
        /// All pods of a storage server are down at once, and other workloads mount its volumes.
        case storageOutage = "storage-outage"
        /// Pods reach the API only at the address of one control-plane node.
        case fixedAPIServer = "fixed-api-server"
        /// A DaemonSet takes requests from outside until its node goes down.
        case entryPoint = "entry-point"
        /// A node has the last working server of a backend in the load balancer.
        case lastServer = "last-server"
        /// A DaemonSet keeps copies of data, and a run cannot see when they are in sync.
        case dataCopies = "data-copies"
        /// A PDB never allows an eviction, even if all its pods are healthy.
        case impossibleBudget = "impossible-budget"
        /// In a one-node cluster, a drain stops all pods of a PDB together. The PDB does not allow that.
        case oneNodeBudget = "one-node-budget"
        /// A PDB allows no eviction in the current state of its pods.
        case exhaustedBudget = "spent-budget"
        /// The API server refuses to evict a pod that two PDBs select.
        case twoBudgets = "two-budgets"
        /// A workload has an unhealthy pod already, and the drain must evict a healthy one.
        case brokenPod = "broken-pod"
        /// Unready pods cannot be evicted, because their PDB is not satisfied.
        case unhealthyPods = "unhealthy-pods"
        /// A pod has no controller, so it is not recreated.
        case barePod = "bare-pod"
        /// A pod that the scheduler might put right back on the cordoned node.
        case toleratesCordon = "tolerates-cordon"
        /// A pod must not be evicted, for example because of a do-not-evict annotation.
        case evictionForbidden = "eviction-forbidden"
        /// A pod's grace period is longer than the drain timeout.
        case slowShutdown = "slow-shutdown"
        /// A pod's controller is not a built-in Kubernetes kind.
        case unknownController = "unknown-controller"
        /// No other node has enough free capacity for a pod.
        case noCapacity = "no-room"
        /// No other node satisfies a pod's selector, affinity or tolerations.
        case pinnedPod = "pinned-pod"
        /// A workload of one pod is down while that pod moves.
        case singleReplica = "single-replica"
        /// A webhook has only one pod. The API server rejects requests while that pod moves.
        case singleWebhookPod = "lone-webhook"
        /// A Vault or OpenBao server must be unsealed after it moves.
        case sealedVault = "sealed-vault"
        /// The members of a database leave one after another by their Ready condition, which might come before their
        /// data is in sync.
        case readyNotRecovered = "ready-not-recovered"
        /// A PDB allows all pods of a workload to be evicted at once. Only stored plans have this finding.
        case wideBudget = "wide-budget"
        /// A drain would leave too few healthy members for a quorum.
        case lostMajority = "lost-majority"
        /// A PDB selects no pod.
        case emptyBudget = "empty-budget"
        /// The disruption controller has not computed the status of a PDB, or cannot.
        case uncountedBudget = "uncounted-budget"
        /// A Kubernetes operator (a controller) manages a PDB, and relaxes the PDB automatically once a node is
        /// cordoned.
        case operatorBudget = "operator-budget"
        /// Data in an emptyDir volume is lost.
        case emptyDirectory = "empty-directory"
        /// Data stays behind on a node, because its pod moves away or the node leaves for good.
        case localData = "local-data"
        /// Another user or tool has cordoned the node.
        case externalCordon = "foreign-cordon"
        /// Another tool maintains the node, or is about to delete it.
        case externalMaintenance = "foreign-work"
        /// A node that is not Ready.
        case nodeNotReady = "node-not-ready"
        /// The Kubernetes version skew policy forbids this upgrade.
        case versionSkew = "version-skew"
        /// The upgrade passes through an intermediate minor version, such as 1.36. The user has not specified a patch
        /// release for that version.
        case unnamedPatch = "unnamed-patch"
        /// A Kubernetes release on the upgrade path requires a change on a node.
        case versionNote = "version-note"
        /// Clients use an API version that the upgrade removes.
        case removedAPI = "removed-api"
        /// Pods use a volume type that cannot be mounted after the upgrade.
        case removedVolume = "removed-volume"
        /// An add-on does not officially support the target version.
        case addOn = "add-on"
        /// A node is already at or above the target version.
        case alreadyAtVersion = "already-there"
        /// The control plane has too few nodes available. The Kubernetes API would be down while one control-plane node
        /// is drained.
        case controlPlaneQuorum = "control-plane-quorum"
        /// A node cannot be upgraded, because the control-plane nodes must go first and some of them cannot be
        /// upgraded.
        case controlPlaneFirst = "control-plane-first"
        /// A pod cannot move, because no other node satisfies its required pod affinity.
        case podAffinity = "pod-affinity"
        /// Every other node violates a pod's required anti-affinity.
        case podAntiAffinity = "pod-anti-affinity"
        /// Every other node would break a pod's topology spread.
        case topologySpread = "topology-spread"
        /// A pod's volume is missing, or no other node can reach it.
        case volume
        /// A port that a pod binds is taken on every other node.
        case hostPort = "host-port"
        /// A scheduling rule, such as pod affinity, needs several pods to move together, but their PDB allows only one
        /// at a time.
        case budgetDeadlock = "budget-deadlock"
        /// The request names a node that is not in the cluster.
        case missingNode = "missing-node"
        /// A node runs Windows, where playbooks cannot run.
        case windowsNode = "windows-node"
        /// The policy sets a limit for a node pool, but the pool's selector matches no node.
        case missingPool = "missing-pool"
        /// The cluster snapshot lacks all objects of one Kubernetes kind.
        case missingKind = "missing-kind"
        /// An object in the snapshot is inconsistent.
        case inconsistentObject = "odd-object"
        /// A waiver (the user's acceptance of a blocking finding) has expired, or matches no blocking finding.
        case expiredWaiver = "expired-waiver"
        /// A pod uses a field that Evenkeel does not know. The field might affect scheduling in a newer Kubernetes.
        case unknownField = "unknown-field"
        /// A replacement pod stays Pending until its scheduling gate is removed.
        case schedulingGate = "scheduling-gate"
        /// A pod claims devices whose free capacity Evenkeel cannot determine.
        case uncountedDevices = "uncounted-devices"
        /// A pod uses a custom scheduler.
        case otherScheduler = "other-scheduler"
        /// A pod belongs to a group whose pods all stop when one of them stops.
        case podGroup = "pod-group"
        /// An evicted pod would be recreated from a different revision of its pod template.
        case newRevision = "new-revision"
        /// A pod was resized in place, and its successor gets less memory.
        case smallerPod = "smaller-pod"
        /// The pod's template names another version of an image than the pod has.
        case otherImage = "other-image"
        /// The drain waits for the end of a batch pod that has no controller.
        case awaitedPod = "awaited-pod"
        /// The scheduler might put a pod on a node that cannot run its images or attach its volume.
        case wrongNode = "wrong-node"
        /// Other nodes might be unable to pull the image of a pod that has to move.
        case imageUnavailable = "image-unavailable"
        /// Some pods are already Pending, and compete for capacity.
        case pendingPods = "pending-pods"
        /// An evicted pod might preempt other pods, instead of staying Pending as planned.
        case preemption
        /// Job pods restart their work from the beginning when they are evicted.
        case jobRunning = "job-running"
        /// Clients reach a volume or a Service only at the IP address of one node, so a drain of that node affects
        /// them.
        case neededAddress = "needed-address"
        /// A Service selects only one pod of a workload that has several.
        case serviceOfOnePod = "service-of-one-pod"
        /// A node holds a short Lease, and loses its role when it leaves or when the API is away.
        case leaseHolder = "lease-holder"
        /// A pod of a DaemonSet fails to start, already before the run.
        case brokenDaemon = "broken-daemon"
        /// The owner of data shows a bad word, such as `degraded`, already before the run.
        case unhealthyData = "unhealthy-data"
        /// The playbook does not support this kind of plan, this Kubernetes distribution, or this operating system.
        case playbookRequirement = "playbook-requirement"
        /// A check over SSH has found that the playbook would fail on a node, or that something on the node would be
        /// lost.
        case machineCheck = "machine-check"
        /// A check over SSH could not run, so it is unknown whether the playbook would succeed.
        case machineUnknown = "machine-unknown"
        /// A check was skipped, because its data did not load or is missing from Evenkeel's built-in tables.
        case notChecked = "not-checked"
        /// The plan installs the updates with which a node has failed in an earlier run.
        case failedUpdate = "failed-update"
        /// The request selects no node that needs work.
        case nothingToDo = "nothing-to-do"
    }
}

extension Finding.Rule {
    /// These rules check whether the playbook can run on a node. In their findings, `subject` is the name of the check.
    package static let machineRules: Set<Finding.Rule> = [.playbookRequirement, .machineCheck, .machineUnknown]
}
