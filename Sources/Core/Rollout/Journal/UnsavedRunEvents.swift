package import ClusterModel

/// The events of a large run that its copy in the cluster still lacks. They share one write.
///
/// An event is saved before its node is changed again. So a takeover finds only what a crash between an action and its
/// record can leave too.
package struct UnsavedRunEvents: Sendable {
    private static let maxDelay = Duration.seconds(3)

    package private(set) var last: TimestampedRunEvent?
    package private(set) var dueAt: Instant?
    private var nodes: Set<String> = []

    package init() {}

    /// Returns false if the event must be saved at once.
    package mutating func add(_ event: RunEvent, at instant: Instant) -> Bool {
        last = TimestampedRunEvent(at: instant, event: event)
        switch event {
        case .startedEarly, .readinessRecorded, .cordoned, .drained, .machineCompared, .verified, .uncordoned,
            .recovered, .steered, .nodeBaselineRecorded, .methodChosen:
            dueAt = dueAt ?? instant + Self.maxDelay
        // A finished step must not be repeated, so it waits only for the events that have arrived with it.
        case .stepFinished: dueAt = instant
        default: return false
        }
        if let node = event.node { nodes.insert(node) }
        return true
    }

    package func mustBeSaved(before effect: RunEffect) -> Bool {
        switch effect {
        case .evict, .runProbePod, .deleteProbePod, .measureNode, .tryConnections, .compareMachine, .steer: false
        default: effect.node.map(nodes.contains) ?? effect.isMutating
        }
    }
}
