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
    /// Adds the facts to those that the node has. A node that fails after its wave has ended joins a later wave, so the
    /// copy in the cluster has two entries for it.
    mutating func restore(_ facts: FinishedNodeFacts) {
        if !facts.changedSteps.isEmpty { changedSteps = facts.changedSteps }
        (lastStepEnd, readiness) = (facts.lastStepEnd ?? lastStepEnd, facts.readiness ?? readiness)
        (isTested, hasFailed) = (facts.isTested, hasFailed || facts.hasFailed)
    }
}
