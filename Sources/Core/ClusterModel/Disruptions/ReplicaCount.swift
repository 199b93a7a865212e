/// Counts the pods under a PDB, or under Evenkeel's default disruption limit for workloads without a PDB. Computes how
/// many pods may be evicted.
///
/// The planner, the run and messages use this type. The plan verifier and the simulators count with their own code.
package struct ReplicaCount: Hashable, Sendable {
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

    /// The number of evictions that the PDB allows now, computed as in `pkg/controller/disruption/disruption.go`. The
    /// API server decides by the PDB's status, which may lag behind. So the result is never higher than the number in
    /// the status.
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

    /// The number of evictions allowed by the disruption limit that Evenkeel applies to workloads without a PDB.
    /// Negative if too many pods are already unavailable.
    ///
    /// - Parameter leavesBroken: If true, allows one eviction even if unhealthy pods have used up the limit. No pod may
    ///   be missing, and at least two pods and half of all pods must be healthy. The workload's team did not choose
    ///   this limit, so it must not block a drain forever.
    package func allowed(byDefault share: CountOrPercent, leavesBroken: Bool) -> Int {
        let maxUnavailable = share.roundedUp(of: desired)
        let allowed = maxUnavailable - max(0, desired - healthy)
        let isMostlyHealthy = healthy > 1 && 2 * healthy >= desired
        return allowed <= 0 && maxUnavailable > 0 && leavesBroken && isMostlyHealthy && nonTerminating >= desired
            ? 1 : allowed
    }
}
