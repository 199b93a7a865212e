package import ClusterModel
import PlanModel

/// What later decisions need to know about a node whose wave has ended.
package struct FinishedNodeFacts: Hashable, Sendable, Codable {
    package var changedSteps: [Int] = []
    package var lastStepEnd: Instant?
    package var isTested = false
    package var hasFailed = false
    package var readiness: NodeReadiness?
    /// Nil for a worker.
    var runsControlPlane: Bool?
    /// Nil for a node that was drained.
    var isInPlace: Bool?
    /// Like `lastStepEnd`, it is stored with each node, and not in the facts that nodes share.
    package var evictions: Int?

    package init() {}

    package init(of progress: NodeProgress) {
        (changedSteps, lastStepEnd, readiness) = (progress.changedSteps, progress.lastStepEnd, progress.readiness)
        (isTested, hasFailed) = (progress.isTested, progress.hasFailed)
        runsControlPlane = progress.runsControlPlane ? true : nil
        isInPlace = progress.isInPlace ? true : nil
    }
}

extension NodeProgress {
    mutating func restore(_ facts: FinishedNodeFacts) {
        (changedSteps, lastStepEnd, readiness) = (facts.changedSteps, facts.lastStepEnd, facts.readiness)
        (isTested, hasFailed) = (facts.isTested, facts.hasFailed)
        runsControlPlane = facts.runsControlPlane == true
        if facts.isInPlace == true { method = .inPlace }
    }
}
