/// A point between the waves of a run, at which a playbook step can run once. The cases are in time order.
package enum RolloutMilestone: String, CaseIterable, Codable, Hashable, Sendable {
    case beforeFirstNode
    case afterControlPlane
    case afterLastNode
}
