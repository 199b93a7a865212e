/// The pods under a budget, or under the policy's default, and how many of them may leave.
///
/// Search, run and messages reckon with this one; the verifier and the simulators count for themselves.
package struct ReplicaCount: Hashable, Sendable {
    /// How many their controllers want.
    package var desired: Int
    package var healthy: Int
    /// Those that are not being deleted, healthy or not.
    package var nonTerminating: Int

    package init(desired: Int, healthy: Int, nonTerminating: Int = 0) {
        (self.desired, self.healthy, self.nonTerminating) = (desired, healthy, nonTerminating)
    }

    /// How many are healthy beyond those that the rule keeps; negative where some are missing.
    package func spare(under rule: DisruptionBudget.Rule) -> Int { healthy - rule.desiredHealthy(of: desired) }

    /// How many the API server lets go, counted as `pkg/controller/disruption/disruption.go` of Kubernetes counts. The status lags
    /// behind the pods, and the server goes by it: the smaller number holds.
    package func allowed(by budget: DisruptionBudget) -> Int {
        let allowed = desired > 0 ? spare(under: budget.rule) : 0
        guard let status = budget.status else { return allowed }
        return status.isCurrent ? min(allowed, status.disruptionsAllowed) : 0
    }

    /// Whether a running pod that is not ready may go without being counted: `pkg/registry/core/pod/storage/eviction.go`.
    package func allowsEvictingUnready(under budget: DisruptionBudget) -> Bool {
        if budget.unhealthyPodEviction == .alwaysAllow { return true }
        let desired = budget.rule.desiredHealthy(of: self.desired)
        return desired > 0 && healthy >= desired
    }

    /// How many the policy's default lets go; negative where more are missing than it allows.
    ///
    /// - Parameter leavesBroken: lets one healthy pod go although broken ones have used the budget up, as long as no pod is missing, at
    ///   least half are healthy and another one stays. The workload's owner has not set this budget, so it must not block for ever.
    package func allowed(byDefault share: CountOrPercent, leavesBroken: Bool) -> Int {
        let maxUnavailable = share.roundedUp(of: desired)
        let allowed = maxUnavailable - max(0, desired - healthy)
        let isMostlyHealthy = healthy > 1 && 2 * healthy >= desired
        return allowed <= 0 && maxUnavailable > 0 && leavesBroken && isMostlyHealthy && nonTerminating >= desired
            ? 1 : allowed
    }
}
