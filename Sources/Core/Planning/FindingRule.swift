package import ClusterModel

extension Finding {
    /// The rules that findings come from; the raw values stand in plan files.
    package enum Rule: String, Hashable, Sendable, Codable, CaseIterable {
        /// A budget that no state of its workload lets evict anything.
        case impossibleBudget = "impossible-budget"
        /// A budget that allows no eviction as its pods are now.
        case exhaustedBudget = "spent-budget"
        /// The API server refuses to evict a pod that two budgets select.
        case twoBudgets = "two-budgets"
        /// A workload without a budget that has to move a healthy pod though another one is broken.
        case brokenPod = "broken-pod"
        /// Pods that run unready behind a budget which lets only healthy workloads lose pods.
        case unhealthyPods = "unhealthy-pods"
        /// A pod without a controller: nobody makes it again.
        case barePod = "bare-pod"
        /// A pod that the scheduler may put right back on the cordoned node.
        case toleratesCordon = "tolerates-cordon"
        /// Somebody has forbidden by an annotation to evict a pod.
        case evictionForbidden = "eviction-forbidden"
        /// A pod may take longer to end than a drain is given.
        case slowShutdown = "slow-shutdown"
        /// A pod whose controller is no built-in kind.
        case unknownController = "unknown-controller"
        /// No other node has room for a pod.
        case noCapacity = "no-room"
        /// No other node satisfies a pod's selector, affinity or tolerations.
        case pinnedPod = "pinned-pod"
        /// A workload of one pod is down while that pod moves.
        case singleReplica = "single-replica"
        /// The API refuses requests while the only pod that judges them moves.
        case singleWebhookPod = "lone-webhook"
        /// A server of Vault or OpenBao that somebody has to unseal once it has moved.
        case sealedVault = "sealed-vault"
        /// A budget that lets all pods of a workload leave at once.
        case wideBudget = "wide-budget"
        /// A budget that lets so many members leave at once that the others are no majority.
        case lostMajority = "lost-majority"
        /// A budget that selects no pod.
        case emptyBudget = "empty-budget"
        /// A budget the controller has not counted, or cannot.
        case uncountedBudget = "uncounted-budget"
        /// A budget that its operator lifts by itself once a node is cordoned.
        case operatorBudget = "operator-budget"
        /// Data in an emptyDir volume ends with its pod, and data in a folder of a node stays there.
        case emptyDirectory = "empty-directory"
        /// A node that somebody else has cordoned.
        case externalCordon = "foreign-cordon"
        /// A node that somebody else services, or is about to delete.
        case externalMaintenance = "foreign-work"
        /// A node that is not Ready.
        case nodeNotReady = "node-not-ready"
        /// The version skew policy forbids the step.
        case versionSkew = "version-skew"
        /// The way to the wanted version leads through a minor of which no patch is named.
        case unnamedPatch = "unnamed-patch"
        /// The release notes of a version on the way ask something that a node does not have.
        case versionNote = "version-note"
        /// Somebody writes objects in a version of the API that is gone after the upgrade.
        case removedAPI = "removed-api"
        /// Somebody uses a kind of volumes that no node mounts after the upgrade.
        case removedVolume = "removed-volume"
        /// The makers of an add-on know no Kubernetes as new as the wanted one.
        case addOn = "add-on"
        /// A node is at the wanted version, or above it.
        case alreadyAtVersion = "already-there"
        /// The control plane has too few members to lose one without an outage of the API.
        case controlPlaneQuorum = "control-plane-quorum"
        /// Waits for control-plane nodes that stand in the way.
        case controlPlaneFirst = "control-plane-first"
        /// No other node has, or may have, the pods beside which a pod must run.
        case podAffinity = "pod-affinity"
        /// On every other node stand pods beside which a pod must not run.
        case podAntiAffinity = "pod-anti-affinity"
        /// Every other node would break a pod's topology spread.
        case topologySpread = "topology-spread"
        /// A pod's volume is not there, or not reachable from any other node.
        case volume
        /// A port that a pod binds is taken on every other node.
        case hostPort = "host-port"
        /// Pods of one budget that can only move after one another, on nodes that must go together.
        case budgetDeadlock = "budget-deadlock"
        /// A node that the campaign names is not in the cluster.
        case missingNode = "missing-node"
        /// A node with Windows, where no playbook runs.
        case windowsNode = "windows-node"
        /// A pool with a limit of its own has no node.
        case missingPool = "missing-pool"
        /// A kind of objects that the snapshot does not hold.
        case missingKind = "missing-kind"
        /// Something in the snapshot that cannot be as it stands there.
        case inconsistentObject = "odd-object"
        /// A waiver whose time has passed, or that meets no obstacle.
        case expiredWaiver = "expired-waiver"
        /// A pod uses a field that this program does not know: it may be a rule of a newer Kubernetes.
        case unknownField = "unknown-field"
        /// What replaces a pod stays Pending until somebody takes its gate away.
        case schedulingGate = "scheduling-gate"
        /// A pod claims devices of which nobody here can tell where such ones are free.
        case uncountedDevices = "uncounted-devices"
        /// Another scheduler than the cluster's own places a pod.
        case otherScheduler = "other-scheduler"
        /// When one pod of a group stops, all of them do.
        case podGroup = "pod-group"
        /// Pods come back in another revision than they run now.
        case newRevision = "new-revision"
        /// The scheduler may put a pod on a node that cannot run its images, or that does not get its volume.
        case wrongNode = "wrong-node"
        /// Pods that wait for a node already, and compete for room.
        case pendingPods = "pending-pods"
        /// The scheduler may delete pods to make room for one that waits for its node.
        case preemption
        /// Pods of Jobs that begin their work anew when evicted.
        case jobRunning = "job-running"
        /// Volumes or Services can only be reached at the address of a node.
        case neededAddress = "needed-address"
        /// The playbook is made for another kind of plan, distribution or operating system.
        case playbookRequirement = "playbook-requirement"
        /// A check over SSH has found that the playbook would fail on a machine, or lose something there.
        case machineCheck = "machine-check"
        /// A check over SSH could not be made, so nobody knows whether the playbook would succeed.
        case machineUnknown = "machine-unknown"
        /// A check of the cluster could not be made, because its data did not load or no table has it.
        case notChecked = "not-checked"
        /// No node takes part.
        case nothingToDo = "nothing-to-do"
    }
}

extension Finding.Rule {
    /// The rules about the playbook's work on a machine. The subject of such a finding is the code of its check.
    package static let machineRules: Set<Finding.Rule> = [.playbookRequirement, .machineCheck, .machineUnknown]
}

/// What several findings of one rule have in common, as `2 pods have no controller: nothing recreates them`.
package struct FindingHeadline: Hashable, Sendable {
    /// What is counted.
    private var noun: String
    /// What is wrong with one of them.
    private var singular: LocalizableMessage
    /// And with several, where that is said in other words.
    private var plural: LocalizableMessage?

    private init(_ noun: String, _ singular: LocalizableMessage, _ plural: LocalizableMessage? = nil) {
        (self.noun, self.singular, self.plural) = (noun, singular, plural)
    }

    /// Whether it tells how many pods there are, and not how many workloads or budgets.
    package var countsPods: Bool { noun.hasSuffix("pod") }

    /// - Parameter terms: what the readers call things.
    package func text(_ count: Int, in terms: OrchestratorWording = OrchestratorWording()) -> LocalizableMessage {
        terms.translate("\(count, noun) \(count == 1 ? singular : plural ?? singular)")
    }

    /// - Parameter severity: an obstacle keeps its node in service; anything else only says what people may notice.
    package static func of(_ rule: Finding.Rule, _ severity: Finding.Severity) -> FindingHeadline {
        (severity == .obstacle ? nil : effects[rule]) ?? all[rule] ?? FindingHeadline("finding", "of \(rule.rawValue)")
    }

    private static let effects: [Finding.Rule: FindingHeadline] = [
        .jobRunning: .init("Job pod", "will start from the beginning"),
        .controlPlaneQuorum: .init(
            "control-plane node",
            "may take the API down while it is out",
            "may take the API down while they are out"
        ),
        .noCapacity: waits, .pinnedPod: waits, .podAffinity: waits, .podAntiAffinity: waits, .topologySpread: waits,
        .volume: waits, .hostPort: waits,
    ]

    private static let waits = FindingHeadline(
        "pod",
        "will be away until its own node is back",
        "will be away until their own nodes are back"
    )

    /// Of findings that tell how long a workload is down.
    package static let outage = FindingHeadline(
        "workload",
        "will be down until its node is back",
        "will be down until their nodes are back"
    )

    /// Of findings about data that stays on its node.
    package static let dataLeftBehind = FindingHeadline(
        "workload",
        "may start without the data on its node",
        "may start without the data on their nodes"
    )

    /// Rules of which the headline says all: the findings differ only in whom they are about.
    package static let selfExplanatoryRules: Set<Finding.Rule> = [
        .barePod, .jobRunning, .externalCordon, .nodeNotReady, .controlPlaneFirst, .missingNode,
    ]

    /// Each rule has one.
    package static let all =
        budgets.merging(pods) { $1 }.merging(placement) { $1 }.merging(nodes) { $1 }.merging(sources) { $1 }

    private static let budgets: [Finding.Rule: FindingHeadline] = [
        .impossibleBudget: .init("PDB", "never allows an eviction", "never allow an eviction"),
        .exhaustedBudget: .init("PDB", "allows no eviction now", "allow no eviction now"),
        .uncountedBudget: .init("PDB", "has no valid status", "have no valid status"),
        .unhealthyPods: .init("PDB", "waits for pods that are not ready", "wait for pods that are not ready"),
        .twoBudgets: .init(
            "PDB pair",
            "selects the same pods, which blocks them",
            "select the same pods, which blocks them"
        ),
        .emptyBudget: .init("PDB", "selects no pod", "select no pod"),
        .wideBudget: .init(
            "workload",
            "will be down for a short time, because its PDB lets all pods leave at once",
            "will be down for a short time, because their PDBs let all pods leave at once"
        ),
        .lostMajority: .init("workload", "may lose its majority", "may lose their majority"),
        .operatorBudget: .init("PDB", "is lifted by its operator", "are lifted by their operators"),
        .budgetDeadlock: .init("pod", "can only move together with others, which the PDBs forbid"),
    ]

    private static let pods: [Finding.Rule: FindingHeadline] = [
        .barePod: .init("pod", "has no controller: nothing recreates it", "have no controller: nothing recreates them"),
        .toleratesCordon: .init(
            "pod",
            "may come back to the node that it left",
            "may come back to the nodes that they left"
        ),
        .evictionForbidden: .init("pod", "must not be evicted now"),
        .slowShutdown: .init("pod", "may take longer to stop than a drain may last"),
        .unknownController: .init("pod", "may not be recreated: Evenkeel does not know the controller"),
        .singleReplica: .init(
            "workload",
            "will be down for a short time, because it has 1 replica",
            "will be down for a short time, because they have 1 replica"
        ),
        .brokenPod: .init(
            "workload",
            "has a broken pod, and a healthy one has to move",
            "have broken pods, and healthy ones have to move"
        ),
        .singleWebhookPod: .init(
            "pod",
            "alone answers a webhook that must not fail",
            "alone answer webhooks that must not fail"
        ),
        .sealedVault: .init("workload", "will come back sealed, unless auto-unseal is set up"),
        .emptyDirectory: .init("workload", "will lose emptyDir data"),
        .jobRunning: .init(
            "pod",
            "has work that ends, and must not be evicted, as --jobs says",
            "have work that ends, and must not be evicted, as --jobs says"
        ),
        .podGroup: .init("pod group", "may stop as a whole"),
        .newRevision: .init("StatefulSet", "will update pods that move"),
        .wrongNode: .init(
            "workload",
            "may start on a node that cannot run it",
            "may start on nodes that cannot run them"
        ),
        .pendingPods: .init("pod", "waits for a node already", "wait for a node already"),
        .preemption: .init("pod", "may take the room of pods with a lower priority"),
        .otherScheduler: .init(
            "scheduler",
            "has rules that Evenkeel does not know",
            "have rules that Evenkeel does not know"
        ),
        .unknownField: .init("field", "is new to this version of Evenkeel", "are new to this version of Evenkeel"),
        .schedulingGate: .init("scheduling gate", "would keep new pods Pending"),
        .uncountedDevices: .init(
            "pod",
            "claims devices that Evenkeel cannot count",
            "claim devices that Evenkeel cannot count"
        ),
    ]

    private static let placement: [Finding.Rule: FindingHeadline] = [
        .noCapacity: .init("pod", "fits on no other node", "fit on no other node"),
        .pinnedPod: .init("pod", "can run on no other node"),
        .podAffinity: .init(
            "pod",
            "needs pods beside it that no other node has",
            "need pods beside them that no other node has"
        ),
        .podAntiAffinity: .init("pod", "must not run beside pods that all other nodes have"),
        .topologySpread: .init(
            "pod",
            "would break its topology spread on every other node",
            "would break their topology spread on every other node"
        ),
        .volume: .init("pod", "has a volume that no other node can use", "have volumes that no other node can use"),
        .hostPort: .init(
            "pod",
            "needs a host port that all other nodes use",
            "need host ports that all other nodes use"
        ),
    ]

    private static let nodes: [Finding.Rule: FindingHeadline] = [
        .externalCordon: .init("node", "was cordoned by somebody else", "were cordoned by somebody else"),
        .externalMaintenance: .init(
            "node",
            "is needed by another tool or person",
            "are needed by other tools or people"
        ),
        .nodeNotReady: .init("node", "is not Ready", "are not Ready"),
        .versionSkew: .init("node", "cannot be upgraded yet: the versions would be too far apart"),
        .controlPlaneQuorum: .init("control-plane node", "cannot leave: too few others are healthy"),
        .controlPlaneFirst: .init("node", "waits for the control plane", "wait for the control plane"),
        .neededAddress: .init(
            "node",
            "has an address that volumes or Services need",
            "have addresses that volumes or Services need"
        ),
        .alreadyAtVersion: .init("node", "has this version already", "have this version already"),
        .versionNote: .init("node", "needs a change before the upgrade", "need a change before the upgrade"),
        .missingNode: .init("name", "is not a node of the cluster", "are not nodes of the cluster"),
        .windowsNode: .init("node", "runs Windows and is left out", "run Windows and are left out"),
        .playbookRequirement: .init("requirement", "of the playbook is not met", "of the playbook are not met"),
        .machineCheck: .init("check", "of the machines has found something", "of the machines have found something"),
        .machineUnknown: .init("check", "of the machines could not be made"),
        .missingPool: .init(
            "pool",
            "has no nodes, so its limit has no effect",
            "have no nodes, so their limits have no effect"
        ),
    ]

    private static let sources: [Finding.Rule: FindingHeadline] = [
        .unnamedPatch: .init("version", "has no patch number", "have no patch number"),
        .addOn: .init("add-on", "is too old for the new version", "are too old for the new version"),
        .removedAPI: .init("API version", "in use will be gone after the upgrade"),
        .removedVolume: .init("volume type", "in use will not work after the upgrade"),
        .missingKind: .init("object kind", "is missing in the snapshot", "are missing in the snapshot"),
        .inconsistentObject: .init("object", "in the snapshot cannot be right"),
        .expiredWaiver: .init("waiver", "has no effect", "have no effect"),
        .notChecked: .init("check", "could not be made"),
        .nothingToDo: .init("selection", "has nothing to do", "have nothing to do"),
    ]
}
