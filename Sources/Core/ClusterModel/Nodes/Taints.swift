/// A node taint, which keeps away or evicts pods that do not tolerate it.
package struct Taint: Hashable, Sendable, Codable {
    package enum Effect: String, Hashable, Sendable, Codable {
        case noSchedule = "NoSchedule"
        case preferNoSchedule = "PreferNoSchedule"
        case noExecute = "NoExecute"
    }

    package var key: String
    package var value: String
    package var effect: Effect

    package init(key: String, value: String = "", effect: Effect) {
        self.key = key
        self.value = value
        self.effect = effect
    }

    /// The taint that a controller adds to a cordoned node some time after the cordon.
    package static let unschedulableKey = "node.kubernetes.io/unschedulable"

    /// The taint that declares a machine powered off. Kubernetes never removes it: a user or a tool must.
    package static let outOfServiceKey = "node.kubernetes.io/out-of-service"
}

/// A toleration, which lets a pod run on a tainted node.
package struct Toleration: Hashable, Sendable {
    /// The taint key that is tolerated. Nil tolerates every key, and is only valid with the operator `Exists`.
    package var key: String?
    package var exists: Bool
    package var value: String
    /// Nil tolerates every effect.
    package var effect: Taint.Effect?
    /// If set, the taint's value must be a number that is smaller or larger than `value`.
    package var comparison: NumericOperator?
    /// False if the toleration has `tolerationSeconds`, after which the pod is evicted.
    package var isPermanent: Bool

    /// The numeric operator that compares the taint's value with the toleration's value.
    package enum NumericOperator: String, Hashable, Sendable {
        case less = "Lt"
        case greater = "Gt"
    }

    package init(
        key: String?,
        exists: Bool,
        value: String = "",
        effect: Taint.Effect? = nil,
        comparison: NumericOperator? = nil,
        isPermanent: Bool = true
    ) {
        self.key = key
        self.exists = exists
        self.value = value
        self.effect = effect
        self.comparison = comparison
        self.isPermanent = isPermanent
    }

    package func tolerates(_ taint: Taint) -> Bool {
        if let effect, effect != taint.effect { return false }
        // A toleration with `tolerationSeconds` does not count for a `NoExecute` taint. The pod would be scheduled on
        // the node and evicted, again and again.
        if !isPermanent, taint.effect == .noExecute { return false }
        guard let key else { return exists }
        return key == taint.key && (exists || accepts(taint.value))
    }

    private func accepts(_ other: String) -> Bool {
        guard let comparison else { return other == value }
        guard let limit = Int64(value), let number = Int64(other) else { return false }
        return comparison == .less ? number < limit : number > limit
    }
}
