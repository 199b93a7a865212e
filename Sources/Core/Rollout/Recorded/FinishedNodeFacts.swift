package import ClusterModel

/// What later decisions need to know about a node whose wave has ended.
package struct FinishedNodeFacts: Hashable, Sendable, Codable {
    package var changedSteps: [Int] = []
    package var lastStepEnd: Instant?
    package var isTested = false
    package var hasFailed = false
    package var readiness: NodeReadiness?

    package init() {}

    package init(of progress: NodeProgress) {
        (changedSteps, lastStepEnd, readiness) = (progress.changedSteps, progress.lastStepEnd, progress.readiness)
        (isTested, hasFailed) = (progress.isTested, progress.hasFailed)
    }
}

extension NodeProgress {
    mutating func restore(_ facts: FinishedNodeFacts) {
        (changedSteps, lastStepEnd, readiness) = (facts.changedSteps, facts.lastStepEnd, facts.readiness)
        (isTested, hasFailed) = (facts.isTested, facts.hasFailed)
    }
}
