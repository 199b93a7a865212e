/// Counts the pods that one disruption limit covers, and computes how many of them may be evicted. The limit is a PDB,
/// or the limit that Evenkeel applies to workloads without a PDB.
///
/// The planner, the run and messages use this type. The plan verifier and the simulators count with their own code.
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

    /// The number of evictions that the PDB allows now, computed as in `pkg/controller/disruption/disruption.go`.
    ///
    /// The result is never higher than `disruptionsAllowed` in the PDB's status. The status may be outdated, but the
    /// API server still uses it to admit or refuse an eviction.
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

    /// Returns how many evictions Evenkeel allows for a workload without a PDB. Evenkeel applies its own disruption
    /// limit, `share`, to such a workload. The result is negative if too many pods are already unavailable.
    ///
    /// - Parameter leavesBroken: If true, one eviction is allowed even if unhealthy pods have used up the limit. The
    ///   workload's team did not choose this limit, so it must not block a drain forever. This extra eviction needs at
    ///   least two healthy pods. Also, no pod may be missing, and at least half of the pods must be healthy.
    package func allowed(byDefault share: CountOrPercent, leavesBroken: Bool) -> Int {
        let maxUnavailable = share.roundedUp(of: desired)
        let allowed = maxUnavailable - max(0, desired - healthy)
        let isMostlyHealthy = healthy > 1 && 2 * healthy >= desired
        return allowed <= 0 && maxUnavailable > 0 && leavesBroken && isMostlyHealthy && nonTerminating >= desired
            ? 1 : allowed
    }
}
