/// What people call things on their orchestrator, for advice that they can follow; at first as on Kubernetes.
package struct OrchestratorWording: Hashable, Sendable, Codable {
    /// One running instance of a workload.
    package var pod = "pod"
    /// What limits how many pods of a workload may be away at once.
    package var budget = "PDB"
    /// How a node is that takes no new pods, whoever has seen to that.
    package var cordoned = "cordoned"
    /// How a drain leaves its node.
    package var closed = "cordoned"
    /// What makes a pod leave its node, and what has become of it then.
    package var eviction = "eviction"
    package var evicted = "evicted"
    /// What is said before the name of a volume.
    package var volume: LocalizableMessage = "the volume of claim"
    /// False where a pod only ever runs on its own node, and others of its workload serve while that is away.
    package var movesPods = true
    /// A node that serves the orchestrator's API.
    package var server = "control-plane node"
    /// Volumes that end with their pod.
    package var scratch = "emptyDir volumes"
    /// What a pod takes for itself on its node.
    package var requests: LocalizableMessage = "the pod's requests"
    /// What becomes of a pod that runs on each node, where its node is emptied.
    package var daemonPodText: LocalizableMessage = "its DaemonSet would make it again right here"
    /// What is said of nodes on which a pod does not want to run, and what changes that.
    package var excludedNodesText: LocalizableMessage = "outside its node affinity"
    package var nodeAffinityFix: LocalizableMessage = "widen the pod's node affinity, or add a node that it matches"
    /// What lets pods stand beside each other, as a last part of the advice; empty where nothing does.
    package var antiAffinityFix: LocalizableMessage = ", or make the anti-affinity a preferred one"
    /// What lets one pod of a workload go at a time.
    package var maxUnavailableFix: LocalizableMessage = "set maxUnavailable to 1"
    /// What lets pods go that are not healthy, as a last part of the advice; empty where nothing does.
    package var unhealthyPodFix: LocalizableMessage = ", or set unhealthyPodEvictionPolicy to AlwaysAllow"
    /// What is said of a pod that nobody makes again, and what changes that.
    package var barePodText: LocalizableMessage = "has no controller: once evicted, it will not be recreated"
    package var barePodFix: LocalizableMessage = "put it under a Deployment or a Job, or delete it"

    package init() {}

    /// What limits how many pods may be away, whether an object of the cluster says so or the default.
    package var limit: String { budget == OrchestratorWording().budget ? "budget" : budget }

    /// A text without names, in these people's words.
    package func translate(_ text: String) -> String {
        let usual = OrchestratorWording()
        if self == usual { return text }
        let article = "aeiou".contains(eviction.prefix(1)) ? "an" : "a"
        return [
            (usual.server, server), (usual.budget, budget), (usual.cordoned, cordoned), (usual.pod, pod),
            ("an \(usual.eviction)", "\(article) \(eviction)"), (usual.eviction, eviction), (usual.evicted, evicted),
            ("evicts", "\(eviction)s"), ("maxUnavailable", "may miss"),
            ("emptyDir data", "data in \(scratch)"),
        ].reduce(text) { $0.replacing($1.0, with: $1.1) }
    }

    /// The same, with names and numbers as they are.
    package func translate(_ message: LocalizableMessage) -> LocalizableMessage { message.mapLiterals(translate) }

    /// A plan file holds what its screen needs; findings have the other words in their texts.
    private enum CodingKeys: String, CodingKey, CaseIterable {
        case pod, budget, cordoned, server, scratch, eviction, evicted

        var word: WritableKeyPath<OrchestratorWording, String> {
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

    /// Older files lack some.
    package init(from decoder: any Decoder) throws {
        let words = try decoder.container(keyedBy: CodingKeys.self)
        for key in CodingKeys.allCases {
            if let word = try words.decodeIfPresent(String.self, forKey: key) { self[keyPath: key.word] = word }
        }
    }
}
