/// Counts the pods of a PDB, or of a workload without a PDB, and computes how many may be evicted.
///
/// The plan verifier and the simulators count with their own code.
package struct DisruptionBudgetPodCounts: Hashable, Sendable {
    /// The number of replicas that the controllers want.
    package var desired: Int
    package var healthy: Int
    /// The number of pods that are not terminating, healthy or not.
    package var nonTerminating: Int

    package init(desired: Int, healthy: Int, nonTerminating: Int = 0) {
        (self.desired, self.healthy, self.nonTerminating) = (desired, healthy, nonTerminating)
    }

    /// How many more pods are healthy than the PDB's rule requires. Negative if too few are healthy.
    package func spare(under rule: DisruptionBudget.Rule) -> Int { healthy - rule.desiredHealthy(of: desired) }

    /// The number of evictions that the PDB allows now, as in `pkg/controller/disruption/disruption.go`.
    ///
    /// Never more than the PDB's `disruptionsAllowed`, because the API server uses that value even if it is outdated.
    package func allowed(by budget: DisruptionBudget) -> Int {
        let allowed = desired > 0 ? spare(under: budget.rule) : 0
        guard let status = budget.status else { return allowed }
        return status.isCurrent ? min(allowed, status.disruptionsAllowed) : 0
    }

    /// Whether a running but unready pod may be evicted without using up one of the PDB's allowed disruptions
    /// (`pkg/registry/core/pod/storage/eviction.go`).
    package func allowsEvictingUnready(under budget: DisruptionBudget) -> Bool {
        if budget.unhealthyPodEviction == .alwaysAllow { return true }
        let desired = budget.rule.desiredHealthy(of: self.desired)
        return desired > 0 && healthy >= desired
    }

    /// Returns how many pods of a workload without a PDB may be evicted. Negative if too many pods are down.
    ///
    /// The limit is Evenkeel's default, not the team's choice, so it must not block a drain forever. With
    /// `toleratesUnhealthy`, a mostly healthy workload gets one eviction even when the limit is used up.
    package func allowedWithoutPDB(limit share: CountOrPercent, toleratesUnhealthy: Bool) -> Int {
        let maxUnavailable = share.roundedUp(of: desired)
        let allowed = maxUnavailable - max(0, desired - healthy)
        let isMostlyHealthy = healthy > 1 && 2 * healthy >= desired
        return allowed <= 0 && maxUnavailable > 0 && toleratesUnhealthy && isMostlyHealthy && nonTerminating >= desired
            ? 1 : allowed
    }
}
