/// A check that was not made, because Evenkeel could not read what it needs. Plans and `doctor` report it alike.
package struct MissedCheck: Hashable, Sendable {
    /// Which check, and why.
    package var message: Message
    package var fix: Message

    package init(_ check: Message, because reason: Message, fix: Message) {
        message = "could not check \(check): \(reason)"
        self.fix = fix
    }
}

extension Cluster {
    /// The checks that need a list which the user may not read.
    package var missedChecks: [MissedCheck] {
        let refused = notes.compactMap { note -> String? in
            if case .notPermitted(let kind) = note { kind } else { nil }
        }
        let byCheck = Dictionary(grouping: refused.sorted()) { kind in
            Self.checks.first { $0.kinds.contains(kind) }?.name ?? "the rules that depend on \(kind)"
        }
        return byCheck.sorted { $0.value[0] < $1.value[0] }.map { check, kinds in
            MissedCheck(
                check,
                because: "the user may not list \(kinds.joined(separator: ", "))",
                fix: "bind a role that allows it"
            )
        }
    }

    private static let checks: [(name: Message, kinds: Set<String>)] = [
        ("admission webhooks", ["validatingwebhookconfigurations", "mutatingwebhookconfigurations"]),
        ("which pods serve a Service or a webhook", ["services"]),
        ("quotas", ["resourcequotas"]),
        ("autoscalers", ["horizontalpodautoscalers", "verticalpodautoscalers"]),
        (
            "where volumes can be used",
            [
                "persistentvolumeclaims", "persistentvolumes", "storageclasses", "csinodes", "csidrivers",
                "csistoragecapacities",
            ]
        ),
        (
            "which devices are free",
            ["resourceclaims", "resourceclaimtemplates", "resourceslices", "deviceclasses", "devicetaintrules"]
        ),
    ]
}

extension UpgradeEvidence {
    /// The checks that need a part which the API did not give.
    package var missedChecks: [MissedCheck] {
        Part.allCases.compactMap { part in
            guard let reason = unreadParts[part] else { return nil }
            let check: Message =
                switch part {
                case .requestedAPIs: "whether clients use removed APIs"
                case .configuration: "the configuration of kubeadm, kubelet and kube-proxy"
                }
            return MissedCheck(check, because: "\(reason)", fix: "try again when the API server allows this request")
        }
    }
}
