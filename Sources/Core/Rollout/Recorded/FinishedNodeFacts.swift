package import ClusterModel

/// What later decisions need to know about a node whose wave has ended.
package struct FinishedNodeFacts: Hashable, Sendable, Codable {
    package var changedSteps: [Int] = []
    package var lastStepEnd: Instant?
    package var isTested = false
    package var hasFailed = false
    package var readiness: NodeReadiness?

    package init() {}

    /// Adds an event of the node, in the order of the journal.
    package mutating func apply(_ event: RunEvent, at instant: Instant) {
        var progress = NodeProgress()
        progress.restore(self)
        progress.apply(event, at: instant)
        (changedSteps, lastStepEnd, readiness) = (progress.changedSteps, progress.lastStepEnd, progress.readiness)
        (isTested, hasFailed) = (progress.isTested, progress.hasFailed)
    }
}

extension NodeProgress {
    /// A node that has failed after its wave is in two waves. The second one adds to the facts of the first.
    mutating func restore(_ facts: FinishedNodeFacts) {
        if !facts.changedSteps.isEmpty { changedSteps = facts.changedSteps }
        (lastStepEnd, readiness) = (facts.lastStepEnd ?? lastStepEnd, facts.readiness ?? readiness)
        (isTested, hasFailed) = (facts.isTested, hasFailed || facts.hasFailed)
    }
}
