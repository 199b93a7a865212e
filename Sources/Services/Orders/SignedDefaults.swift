package import ClusterModel
import PlanModel

/// The defaults that an order was signed with. They apply where neither the order nor the site sets a value.
package struct SignedDefaults: Hashable, Sendable, Codable {
    fileprivate var maxOut = MaintenancePolicy.defaultMaxOut.description
}

extension SignedDefaults? {
    /// An order without defaults was signed for one node at a time.
    package var maxOut: CountOrPercent { flatMap { CountOrPercent($0.maxOut) } ?? .count(1) }
}
