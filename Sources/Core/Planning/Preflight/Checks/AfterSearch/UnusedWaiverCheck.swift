import ClusterModel

/// Reports waivers that have expired or are not needed. With a waiver, the user accepts a finding that would block a
/// drain.
struct UnusedWaiverCheck: PreflightCheck {
    let context: PreflightContext
    let earlier: PreflightReport

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        for waiver in context.waivers.policy.waivers
        where !earlier.usedWaivers.contains(waiver) && !mayApplyDuringRun(waiver) {
            let isExpired = waiver.expires <= context.waivers.moment
            let rejection = reasonToReject(waiver)
            result.add(
                Finding(
                    rule: .expiredWaiver,
                    severity: isExpired || rejection != nil ? .warning : .note,
                    subject: waiver.text,
                    message: "the waiver of \(waiver.rule.rawValue) for \(waiver.subject) "
                        + (isExpired ? "ended on \(waiver.until)" : rejection ?? "meets no obstacle"),
                    fix: isExpired && rejection == nil ? "renew it with a reason, or take it out" : "take it out"
                )
            )
        }
        return result
    }

    /// A waiver is the user's acceptance of a finding. The run repeats the machine checks and the etcd check, so it
    /// might need their waivers.
    private func mayApplyDuringRun(_ waiver: Waiver) -> Bool {
        guard context.waivers.moment < waiver.expires else { return false }
        return [.machineCheck, .machineUnknown].contains(waiver.rule)
            || waiver.rule == .controlPlaneQuorum && context.indexed.controlPlane.members[waiver.subject] != nil
            || waiver.rule == .controlPlaneQuorum && context.request.hasMachine(named: waiver.subject)
    }

    /// Explains why the waiver (the user's acceptance of a finding) can have no effect in this plan. Nil if it can have
    /// an effect.
    private func reasonToReject(_ waiver: Waiver) -> LocalizableMessage? {
        if !context.acceptsWaivers(for: waiver.rule) {
            return "does not count: no \(wording.pod) can wait for a node that is not to come back"
        }
        let isUnwaivable = earlier.findings.contains { finding in
            guard finding.rule == waiver.rule, finding.severity == .obstacle, finding.subject == nil else {
                return false
            }
            let subjects = finding.pod.flatMap { cluster.pod($0) }?.waiverSubjects ?? []
            return subjects.contains(waiver.subject) || finding.node == waiver.subject
        }
        return isUnwaivable ? "does not count: no waiver helps against this obstacle" : nil
    }
}
