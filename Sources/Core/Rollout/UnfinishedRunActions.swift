/// The unfinished actions of a run, such as evictions. Indexed by node, for fast lookups in large waves.
struct UnfinishedRunActions: Sendable {
    private var onNodes: [String: Set<RunEffect>] = [:]
    private var others: Set<RunEffect> = []
    /// The observations in progress. Nothing waits for them, so `isEmpty` and `contains(where:)` leave them out.
    private(set) var observations: Set<RunEffect> = []

    var isEmpty: Bool { onNodes.isEmpty && others.isEmpty }
    /// The unfinished actions that change a node.
    var nodeEffects: some Sequence<RunEffect> { onNodes.values.joined() }

    /// The unfinished actions that are not about a single node.
    var globalEffects: [RunEffect] { Array(others) }

    func contains(_ effect: RunEffect) -> Bool {
        effect.node.map { onNodes[$0]?.contains(effect) ?? false }
            ?? (others.contains(effect) || observations.contains(effect))
    }

    func contains(where holds: (RunEffect) -> Bool) -> Bool {
        others.contains(where: holds) || onNodes.values.contains { $0.contains(where: holds) }
    }

    /// Returns the actions that are in progress on the node.
    func effects(on node: String) -> Set<RunEffect> { onNodes[node, default: []] }

    mutating func insert(_ effect: RunEffect) {
        if let node = effect.node {
            onNodes[node, default: []].insert(effect)
        } else if effect.isObservation {
            observations.insert(effect)
        } else {
            others.insert(effect)
        }
    }

    mutating func remove(_ effect: RunEffect) {
        others.remove(effect)
        observations.remove(effect)
        guard let node = effect.node else { return }
        onNodes[node]?.remove(effect)
        if onNodes[node]?.isEmpty == true { onNodes[node] = nil }
    }

    mutating func remove(where isOver: (RunEffect) -> Bool) { others = others.filter { !isOver($0) } }

    mutating func remove(completedBy event: RunEvent) {
        others.remove(.record(event))
        if others.contains(where: { $0.isCompleted(by: event) }) { remove { $0.isCompleted(by: event) } }
        guard let node = event.node, let present = onNodes[node] else { return }
        let left = present.filter { !$0.isCompleted(by: event) }
        onNodes[node] = left.isEmpty ? nil : left
    }
}
