package import ClusterModel

/// The user's acceptance of a finding that would block a drain. Plans and runs ignore that finding until the waiver
/// expires.
package struct Waiver: Hashable, Sendable {
    package var rule: Finding.Rule
    /// A node's name, or the `NAMESPACE/NAME` of a workload, pod or PDB.
    package var subject: String
    package var reason: String
    package var expires: Instant
    /// Limits the waiver to a cordon by this user. Annotations and maintenance by other tools then still block the
    /// node.
    package var cordonOwner: String?

    package init(rule: Finding.Rule, subject: String, reason: String, expires: Instant, cordonOwner: String? = nil) {
        self.cordonOwner = cordonOwner
        self.rule = rule
        self.subject = subject
        self.reason = reason
        self.expires = expires
    }
}

extension Waiver {
    /// The expiry as users write it: a date such as `2026-12-24` for the end of that day, or an RFC 3339 time.
    package var until: String {
        let day: Int64 = 86_400_000
        if expires.milliseconds % day == 0 {
            return String("\(Instant(milliseconds: expires.milliseconds - day))".prefix(10))
        }
        return "\(expires)".replacing(".000Z", with: "Z")
    }

    /// `RULE SUBJECT until DATE: REASON`, as `--waive` takes it.
    package var text: String { "\(rule.rawValue) \(subject) until \(until): \(reason)" }

    /// True if this waiver allows an unschedulable pod to stay Pending until its node is back.
    package var letsPodsWait: Bool { rule.row.has(.waitsForNode) }

    /// True if the user has accepted that all pods of the PDB go down together in a one-node cluster. Accepting another
    /// problem of this PDB is enough, because the pods cannot move one by one.
    package func letsAllPodsLeave(_ budget: BudgetID, onOnlyNode node: String) -> Bool {
        Self.oneNodeRules.contains(rule) && ["\(budget)", node].contains(subject)
    }

    /// These kinds of findings mean that a disruption limit, such as a PDB, blocks all evictions.
    package static let budgetRules: [Finding.Rule] = [
        .impossibleBudget, .exhaustedBudget, .unhealthyPods, .uncountedBudget,
    ]

    /// In a one-node cluster, the user can allow a PDB violation by accepting any of these kinds of findings.
    package static let oneNodeRules: [Finding.Rule] = [.oneNodeBudget] + budgetRules

}

extension Pod {
    /// The names that the user can give to accept a finding about this pod: its workload's name and its own.
    package var waiverSubjects: [String] {
        (workload.map { ["\($0.namespace)/\($0.name)"] } ?? []) + ["\(id)"]
    }
}

extension MaintenancePolicy {
    /// True if the user has accepted findings of `rule` for one of the `subjects`. Waivers that have expired at
    /// `moment` do not count.
    package func waives(_ rule: Finding.Rule, subjects: [String], at moment: Instant) -> Bool {
        waivers.contains {
            $0.rule == rule && $0.cordonOwner == nil && moment < $0.expires && subjects.contains($0.subject)
        }
    }
}

extension Finding.Rule {
    package var isWaivable: Bool { row.has(.waivable) }

    package static let waivable = FindingRow.all.filter { $0.has(.waivable) }.map(\.code)
}

/// Why a text is not a valid waiver.
package enum WaiverError: Error, Hashable, Sendable, CustomStringConvertible {
    case form
    case rule(String)
    case date(String)

    package var description: String {
        switch self {
        case .form: "use the form \"RULE SUBJECT until YYYY-MM-DD: reason\""
        case .rule(let text):
            "\"\(text)\" is not a waivable rule; choose from: "
                + Finding.Rule.waivable.map(\.rawValue).joined(separator: ", ")
        case .date(let text): "invalid date \"\(text)\"; use the form \(TypedTime.examples)"
        }
    }
}

extension Waiver {
    /// Parses a waiver (the user's acceptance of a finding) from the text `RULE SUBJECT until DATE: reason`.
    ///
    /// If the date has no time, the waiver is valid until the end of that day, in UTC.
    package init(text: some StringProtocol) throws(WaiverError) {
        let words = text.split(separator: " ", maxSplits: 3)
        guard words.count == 4, words[2] == "until" else { throw .form }
        let rest = String(words[3]).split(separator: ": ", maxSplits: 1).map { String($0.drop { $0 == " " }) }
        guard rest.count == 2, !rest[1].isEmpty else { throw .form }
        try self.init(rule: String(words[0]), subject: String(words[1]), until: rest[0], reason: rest[1])
    }

    package init(rule: String, subject: String, until: String, reason: String) throws(WaiverError) {
        guard let rule = Finding.Rule(rawValue: rule), rule.isWaivable else { throw .rule(rule) }
        guard let expires = Instant(deadline: until) else { throw .date(until) }
        self.init(rule: rule, subject: subject, reason: reason, expires: expires)
    }
}
