/// The words and advice that messages use for one orchestrator. The defaults are those of Kubernetes.
package struct PlatformSpecificTerminology: Hashable, Sendable, Codable {
    /// The word for one running instance of a workload.
    package var pod = "pod"
    /// The word for the object that limits how many pods may be unavailable.
    package var budget = "PDB"
    /// This orchestrator's word for a node that accepts no new pods, whatever the cause.
    package var cordoned = "cordoned"
    /// The word for a node that stays out of service after a drain. ECS and Compose say "closed".
    package var closed = "cordoned"
    /// The word for removing a pod from its node.
    package var eviction = "eviction"
    package var evicted = "evicted"
    /// The words that messages put before the name of a volume.
    package var volume: LocalizableMessage = "the volume of PVC"
    /// False if this orchestrator never moves pods to other nodes. While a node is down, the replicas on other nodes
    /// must then handle the traffic.
    package var movesPods = true
    /// The word that messages use for a node that serves the orchestrator's API.
    package var server = "control-plane node"
    /// The phrase for volumes that are deleted with their pod.
    package var scratch = "emptyDir volumes"
    /// The phrase for the resources that a pod reserves on its node.
    package var requests: LocalizableMessage = "the pod's requests"
    /// The text that explains why a drain does not evict a DaemonSet pod, or its equivalent in another orchestrator.
    package var daemonPodText: LocalizableMessage = "its DaemonSet would recreate it on this node"
    /// The text that describes nodes that the pod's node affinity excludes.
    package var excludedNodesText: LocalizableMessage = "excluded by the pod's node affinity"
    package var nodeAffinityFix: LocalizableMessage = "relax the pod's node affinity, or add a matching node"
    /// Extra advice for an anti-affinity conflict. Empty if this orchestrator has no such option.
    package var antiAffinityFix: LocalizableMessage = ", or use preferred anti-affinity"
    /// The advice on how to change a PDB so that it allows one eviction at a time.
    package var maxUnavailableFix: LocalizableMessage = "set maxUnavailable to 1"
    /// Extra advice for unhealthy pods that block a drain. Empty if this orchestrator has no such option.
    package var unhealthyPodFix: LocalizableMessage = ", or set unhealthyPodEvictionPolicy to AlwaysAllow"
    /// The text that describes a pod without a controller.
    package var barePodText: LocalizableMessage = "has no controller, so it will not be recreated after eviction"
    package var barePodFix: LocalizableMessage = "manage the pod with a Deployment or a Job, or delete it"

    package init() {}

    /// The word that covers both a PDB and Evenkeel's own eviction limit for workloads without a PDB.
    package var limit: String { budget == PlatformSpecificTerminology().budget ? "budget" : budget }

    package var shortBudget: String { budget == PlatformSpecificTerminology().budget ? "PDB" : budget }

    /// Replaces Kubernetes words such as "pod" with this orchestrator's words. The text must not contain object names,
    /// which could be changed too.
    package func translate(_ text: String) -> String {
        let usual = PlatformSpecificTerminology()
        if self == usual { return text }
        let article = "aeiou".contains(eviction.prefix(1)) ? "an" : "a"
        return [
            (usual.server, server), (usual.budget, budget), (usual.cordoned, cordoned), (usual.pod, pod),
            ("an \(usual.eviction)", "\(article) \(eviction)"), (usual.eviction, eviction), (usual.evicted, evicted),
            ("evicts", "\(eviction)s"), ("maxUnavailable", "may miss"),
            ("emptyDir data", "data in \(scratch)"),
        ].reduce(text) { $0.replacing($1.0, with: $1.1) }
    }

    /// Translates a message into this orchestrator's words, and keeps its arguments unchanged.
    package func translate(_ message: LocalizableMessage) -> LocalizableMessage { message.mapLiterals(translate) }

    /// A plan file stores only the words needed to display the plan. The other words appear only in findings, which are
    /// stored as full text.
    private enum CodingKeys: String, CodingKey, CaseIterable {
        case pod, budget, cordoned, server, scratch, eviction, evicted

        var word: WritableKeyPath<PlatformSpecificTerminology, String> {
            switch self {
            case .pod: \.pod
            case .budget: \.budget
            case .cordoned: \.cordoned
            case .server: \.server
            case .scratch: \.scratch
            case .eviction: \.eviction
            case .evicted: \.evicted
            }
        }
    }

    /// Missing keys keep their defaults, because older plan files lack some.
    package init(from decoder: any Decoder) throws {
        let container = try decoder.container(keyedBy: CodingKeys.self)
        for key in CodingKeys.allCases {
            if let word = try container.decodeIfPresent(String.self, forKey: key) { self[keyPath: key.word] = word }
        }
    }
}
