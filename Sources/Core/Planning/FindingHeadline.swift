package import ClusterModel

/// The summary line for several findings of one rule, such as `2 pods have no controller: nothing recreates them`.
package struct FindingHeadline: Hashable, Sendable {
    /// The noun that is counted, such as "pod".
    private var noun: String
    /// The text after the noun if the count is 1.
    private var singular: LocalizableMessage
    /// The text after the noun if the count is not 1. Nil means the same text as `singular`.
    private var plural: LocalizableMessage?

    private init(_ noun: String, _ singular: LocalizableMessage, _ plural: LocalizableMessage? = nil) {
        (self.noun, self.singular, self.plural) = (noun, singular, plural)
    }

    /// True if the headline counts pods, and not workloads or PDBs.
    package var countsPods: Bool { noun.hasSuffix("pod") }

    /// Builds the headline for `count` items. `terms` supplies the vocabulary of the cluster's orchestrator, such as
    /// Kubernetes or Docker Swarm.
    package func text(
        _ count: Int,
        in terms: PlatformSpecificTerminology = PlatformSpecificTerminology()
    ) -> LocalizableMessage {
        terms.translate("\(count, noun) \(count == 1 ? singular : plural ?? singular)")
    }

    /// Returns the headline that summarizes several findings of this rule.
    ///
    /// - Parameter severity: Some rules have one headline for blocking findings, and another for warnings and notes.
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

    /// The headline of findings about a workload's downtime.
    package static let outage = FindingHeadline(
        "workload",
        "will be down until its node is back",
        "will be down until their nodes are back"
    )

    /// The rules whose headline already explains the whole problem. Findings of such a rule differ only in the affected
    /// object.
    package static let selfExplanatoryRules: Set<Finding.Rule> = [
        .barePod, .jobRunning, .externalCordon, .nodeNotReady, .controlPlaneFirst, .missingNode,
    ]

    /// The headline of every rule.
    package static let all =
        budgets.merging(pods) { $1 }.merging(placement) { $1 }.merging(nodes) { $1 }.merging(sources) { $1 }

    private static let budgets: [Finding.Rule: FindingHeadline] = [
        .impossibleBudget: .init("PDB", "never allows an eviction", "never allow an eviction"),
        .oneNodeBudget: .init("PDB", "cannot be kept on a single node", "cannot be kept on a single node"),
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
        .readyNotRecovered: .init("workload", "might be Ready before the data is in sync"),
        .dnsOutage: .init(
            "workload",
            "will be down, and with it the DNS of the cluster",
            "will be down, and with them the DNS of the cluster"
        ),
        .ingressOutage: .init(
            "workload",
            "will be down, and with it the requests from outside",
            "will be down, and with them the requests from outside"
        ),
        .registryOutage: .init(
            "workload",
            "will be down, and others pull their images from it",
            "will be down, and others pull their images from them"
        ),
        .storageOutage: .init(
            "workload",
            "will be down, and others mount its volumes",
            "will be down, and others mount their volumes"
        ),
        .fixedAPIServer: .init(
            "node",
            "has the only API server that some pods know",
            "have the only API servers that some pods know"
        ),
        .entryPoint: .init(
            "workload",
            "takes requests from outside until its node goes down",
            "take requests from outside until their nodes go down"
        ),
        .dataCopies: .init(
            "workload",
            "keeps copies of data that may not be in sync",
            "keep copies of data that may not be in sync"
        ),
        .sealedVault: .init("workload", "will come back sealed, unless auto-unseal is set up"),
        .emptyDirectory: .init("workload", "will lose emptyDir data"),
        .localData: .init(
            "volume",
            "has data that stays behind on its node",
            "have data that stays behind on their nodes"
        ),
        .jobRunning: .init(
            "pod",
            "has work that ends, and must not be evicted, as --jobs says",
            "have work that ends, and must not be evicted, as --jobs says"
        ),
        .podGroup: .init("pod group", "may stop as a whole"),
        .newRevision: .init("StatefulSet", "will update pods that move"),
        .smallerPod: .init("pod", "will come back with less memory"),
        .otherImage: .init("pod", "will come back with another image"),
        .awaitedPod: .init(
            "pod",
            "has no controller: the drain waits for its end",
            "have no controller: the drain waits for their end"
        ),
        .imageUnavailable: .init(
            "pod",
            "may not get its image on another node",
            "may not get their images on other nodes"
        ),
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
        .serviceOfOnePod: .init("pod", "is the only one behind a Service", "are each the only one behind a Service"),
        .lastServer: .init(
            "node",
            "has the last working server in the load balancer",
            "have the last working servers in the load balancer"
        ),
        .leaseHolder: .init("node", "holds a Lease for a role", "hold Leases for roles"),
        .unhealthyData: .init("node", "has data that is not healthy", "have data that is not healthy"),
        .brokenDaemon: .init("DaemonSet", "has a broken pod already", "have broken pods already"),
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
