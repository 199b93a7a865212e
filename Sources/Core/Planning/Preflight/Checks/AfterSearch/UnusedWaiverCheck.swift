import ClusterModel
import PlanModel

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
            if !isExpired, rejection == nil, let finding = correction(of: waiver) {
                result.add(finding)
                continue
            }
            result.add(
                Finding(
                    rule: .expiredWaiver,
                    severity: isExpired || rejection != nil ? .warning : .note,
                    subject: waiver.text,
                    message: "the \(waiver.rule.rawValue) waiver for \(waiver.subject) "
                        + (isExpired ? "expired on \(waiver.until)" : rejection ?? "matches no obstacle"),
                    fix: isExpired && rejection == nil
                        ? "renew the waiver with a reason, or remove it" : "remove the waiver"
                )
            )
        }
        return result
    }

    /// Reports a waiver that is meant for an obstacle of this plan, but lacks the namespace or has another rule.
    private func correction(of waiver: Waiver) -> Finding? {
        let typed = waiver.subject.split(separator: "/")
        // The part before the name can be a kind, as in `pdb/web`. If it is a namespace, another object is meant.
        let hasNamespace = typed.count == 2 && cluster.hasPod(whereTemplate: { $0.id.namespace == typed[0] })
        let meant = earlier.findings.filter { finding in
            guard finding.severity == .obstacle, let subject = finding.subject else { return false }
            let names = [subject] + (finding.pod.flatMap { cluster.pod($0) }?.waiverSubjects ?? [])
            return names.contains {
                $0 == waiver.subject || !hasNamespace && $0.split(separator: "/").last == typed.last
            }
        }
        guard let obstacle = meant.first(where: { $0.rule == waiver.rule }) ?? meant.first,
            let subject = obstacle.subject
        else { return nil }
        return Finding(
            rule: .expiredWaiver,
            severity: .warning,
            subject: waiver.text,
            message: """
                the \(waiver.rule.rawValue) waiver for \(waiver.subject) has no effect, because it does not name the \
                obstacle exactly
                """,
            fix: "change the start of the waiver to `\(obstacle.rule.rawValue) \(subject)`"
        )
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
            return """
                has no effect, because it lets a \(wording.pod) stay down until its node returns, and this node is \
                being removed
                """
        }
        let isUnwaivable = earlier.findings.contains { finding in
            guard finding.rule == waiver.rule, finding.severity == .obstacle, finding.subject == nil else {
                return false
            }
            let subjects = finding.pod.flatMap { cluster.pod($0) }?.waiverSubjects ?? []
            return subjects.contains(waiver.subject) || finding.node == waiver.subject
        }
        return isUnwaivable ? "has no effect, because this obstacle cannot be waived" : nil
    }
}
