/// A check that was skipped because Evenkeel could not read the data for it. Both plans and `doctor` report it.
package struct UpgradeCheckSkippedWarning: Hashable, Sendable {
    /// A message for the user that says which check was skipped, and why.
    package var message: LocalizableMessage
    package var fix: LocalizableMessage

    package init(_ check: LocalizableMessage, because reason: LocalizableMessage, fix: LocalizableMessage) {
        message = "could not check \(check): \(reason)"
        self.fix = fix
    }
}

extension Cluster {
    /// The checks that were skipped because the user has no permission to list some kind of object.
    package func missedChecks(removesNodes: Bool = false) -> [UpgradeCheckSkippedWarning] {
        let refused = notes.compactMap { note -> String? in
            if case .notPermitted(let kind) = note { kind } else { nil }
        }.filter { removesNodes || $0 != SnapshotWarning.networkPolicies }
        let byCheck = Dictionary(grouping: refused.sorted()) { kind in
            Self.checks.first { $0.kinds.contains(kind) }?.name ?? "the rules that depend on \(kind)"
        }
        return byCheck.sorted { $0.value[0] < $1.value[0] }.map { check, kinds in
            UpgradeCheckSkippedWarning(
                check,
                because: "no permission to list \(kinds.joined(separator: ", "))",
                fix: "bind a role that grants this permission"
            )
        }
    }

    private static let checks: [(name: LocalizableMessage, kinds: Set<String>)] = [
        ("admission webhooks", ["validatingwebhookconfigurations", "mutatingwebhookconfigurations"]),
        ("which pods back a Service or a webhook", ["services"]),
        ("which registries are behind an Ingress", ["ingresses"]),
        ("which NetworkPolicies list a node's address", [SnapshotWarning.networkPolicies]),
        ("quotas", ["resourcequotas"]),
        ("autoscalers", ["horizontalpodautoscalers", "verticalpodautoscalers"]),
        (
            "where volumes can be used",
            [
                "persistentvolumeclaims", "persistentvolumes", "storageclasses", "csinodes", "csidrivers",
                "csistoragecapacities", "volumeattachments",
            ]
        ),
        (
            "which devices are free",
            ["resourceclaims", "resourceclaimtemplates", "resourceslices", "deviceclasses", "devicetaintrules"]
        ),
    ]
}

extension PreUpgradeClusterFacts {
    /// The checks that were skipped because an API request failed.
    package var missedChecks: [UpgradeCheckSkippedWarning] {
        DataToFetch.allCases.compactMap { part in
            guard let reason = failedQueries[part] else { return nil }
            let check: LocalizableMessage =
                switch part {
                case .requestedAPIs: "whether clients use removed APIs"
                case .configuration: "the configuration of kubeadm, kubelet and kube-proxy"
                }
            return UpgradeCheckSkippedWarning(
                check,
                because: "\(reason)",
                fix: "retry once the API server allows this request"
            )
        }
    }
}
