package import ClusterModel

/// Checks whether a cluster is compatible with each Kubernetes release of an upgrade. A release might remove features
/// or add requirements.
package struct ReleaseCompatibilityCheck: Sendable {
    /// An argument of a Kubernetes component, together with a change in a Kubernetes release that affects the argument.
    private struct AffectedArgument: Hashable {
        var fact: KubernetesBreakingChange
        var argument: KubernetesComponentSetting
    }

    let cluster: Cluster
    let table: KubernetesBreakingChangeTable
    let servers: Set<String>
    /// The arguments of the Kubernetes components, by node name. Arguments that apply to all nodes have the empty
    /// string as key.
    private let arguments: [String: [KubernetesComponentSetting]]
    private let affectedArgumentsByNode: [String: [AffectedArgument]]
    /// Tells the user where to find an affected argument. Maps `[change name, component]` to the name of a cluster-wide
    /// configuration.
    private let configurationNames: [[String]: String]
    /// The arguments in cluster-wide configurations that a Kubernetes release affects.
    private let affectedClusterWideArguments: [AffectedArgument]
    /// True if the cluster is known to use kubeadm, or probably uses it (see `looksLikeKubeadm`).
    let mayBeKubeadm: Bool
    package let etcd: EtcdUpgradeCheck

    /// Prepares the check: finds the component arguments in the cluster that the changes in `table` affect.
    ///
    /// - Parameter servers: The names of the nodes that run an API server.
    package init(_ cluster: Cluster, servers: Set<String>, table: KubernetesBreakingChangeTable = .kubernetes) {
        (self.cluster, self.servers, self.table) = (cluster, servers, table)
        arguments = Dictionary(grouping: cluster.upgradeCheckData.arguments) { $0.node ?? "" }
        let matches = cluster.upgradeCheckData.arguments.flatMap { argument in
            table.changes(affecting: argument).map { AffectedArgument(fact: $0, argument: argument) }
        }
        affectedArgumentsByNode = Dictionary(grouping: matches.filter { $0.argument.node != nil }) {
            $0.argument.node ?? ""
        }
        // Skip a cluster-wide argument that was also found on a node, so that it is reported only once.
        let shared = matches.filter { $0.argument.node == nil }
        configurationNames = Dictionary(
            shared.compactMap { match in
                match.argument.source.map { ([match.fact.name, match.argument.component], $0) }
            }
        ) { first, _ in first }
        let reported = Set(affectedArgumentsByNode.values.joined().map { [$0.fact.name, $0.argument.component] })
        affectedClusterWideArguments = shared.filter { !reported.contains([$0.fact.name, $0.argument.component]) }
        mayBeKubeadm = cluster.upgradeCheckData.isKubeadm || cluster.looksLikeKubeadm
        etcd = EtcdUpgradeCheck(cluster, hasServerNodes: !servers.isEmpty, mayBeKubeadm: mayBeKubeadm, table: table)
    }

    /// Finds the problems of upgrading this node from minor version `old` to `target`.
    ///
    /// - Parameter handled: Whether the playbook takes care of a component argument.
    package func issues(
        of node: Node,
        from old: Int?,
        to target: Version,
        handled: (String) -> Bool = { _ in false }
    ) -> [UpgradeIssue] {
        let new = target.minor
        let matches =
            (affectedArgumentsByNode[node.name] ?? [])
            + affectedClusterWideArguments.filter { runs($0.argument.component, on: node) }
        var found = matches.compactMap { match -> UpgradeIssue? in
            guard match.fact.isCrossed(from: old, to: new), isMet(match.fact, by: node, old, new) else { return nil }
            var result = issue(of: node, match, to: new, handled)
            result.component = match.argument.component
            return result
        }
        for change in table.nodeChanges where change.isCrossed(from: old, to: new) {
            guard isMet(change, by: node, old, new), let subject = subject(of: change, node) else { continue }
            found.append(UpgradeIssue(change, subject.text, effect: change.effect ?? "", severity: subject.weight))
        }
        return found + etcd.issues(of: node.name, from: old, to: target)
            + skippedKubeadmCleanups(node, old, new, handled)
    }

    /// Whether the node runs this Kubernetes component. If so, the component's cluster-wide configuration applies to
    /// the node.
    private func runs(_ component: String, on node: Node) -> Bool {
        component == "kubelet" ? true : servers.isEmpty || servers.contains(node.name)
    }

    private func issue(
        of node: Node,
        _ match: AffectedArgument,
        to new: Int,
        _ handled: (String) -> Bool
    ) -> UpgradeIssue {
        let (change, argument) = (match.fact, match.argument)
        let location = argument.node.map { "on \($0)" } ?? argument.source.map { "in \($0)" } ?? "on \(node.name)"
        let subject = "\(argument.component) \(location) has \(change.displayText(argument))"
        // True if kubeadm itself removes the argument during this upgrade, so that the user need not act.
        let isRemovedByKubeadm =
            change.cleaner.map { cleaner in
                mayBeKubeadm
                    && (new == cleaner
                        || cluster.upgradeCheckData.simulatedMinorsByNode[node.name]?.contains(cleaner) == true)
            } ?? false
        if isRemovedByKubeadm, let cleaner = change.cleaner {
            let effect = "this setting is no longer supported, but kubeadm 1.\(cleaner) removes it during the upgrade"
            return UpgradeIssue(change, subject, effect: effect, severity: .info, fix: "no action needed with kubeadm")
        }
        let isHandled = change.kind != .gate && handled(argument.name)
        let origin = argument.source ?? configurationNames[[change.name, argument.component]]
        let file = origin.map { " (set in \($0))" } ?? ""
        return UpgradeIssue(
            change,
            subject,
            effect: change.effect ?? change.defaultEffect,
            severity: isHandled ? .info : nil,
            fix: change.advice + (argument.node == nil ? "" : file)
        )
    }

    /// Reports obsolete arguments that kubeadm will not remove. kubeadm removes each one only in one minor version, and
    /// the node might skip that version.
    ///
    /// This check applies only if the node's arguments were not read. It assumes that the node has the obsolete
    /// arguments.
    private func skippedKubeadmCleanups(
        _ node: Node,
        _ old: Int?,
        _ new: Int,
        _ handled: (String) -> Bool
    ) -> [UpgradeIssue] {
        guard cluster.upgradeCheckData.isKubeadm, let old, !cluster.upgradeCheckData.inspectedNodes.contains(node.name)
        else { return [] }
        return table.kubeadmCleanups.filter { $0.minor > old && $0.minor < new }.map { change in
            let argument = change.when?.argument ?? change.name
            let subject = """
                \(node.name) would be upgraded directly from 1.\(old) to 1.\(new) and may still have the flag \
                \(argument)
                """
            return UpgradeIssue(change, subject, effect: change.effect ?? "", severity: handled(argument) ? .info : nil)
        }
    }
}

// MARK: Nodes

extension ReleaseCompatibilityCheck {
    /// Whether the node meets all conditions of the release change.
    private func isMet(_ change: KubernetesBreakingChange, by node: Node, _ old: Int?, _ new: Int) -> Bool {
        if change.component == "kubeadm", !mayBeKubeadm { return false }
        guard let when = change.when else { return true }
        if let runtime = when.runtime {
            guard node.containerRuntime.hasPrefix("\(runtime)://") else { return false }
            if let before = when.before {
                let text = node.containerRuntime.dropFirst(runtime.count + 3)
                guard let version = Version(text), let limit = KubernetesBreakingChange.version(before), version < limit
                else {
                    return false
                }
            }
        }
        if when.devices == true, node.allocatable.extended.keys.allSatisfy({ !$0.contains("/") }) { return false }
        if let kernel = when.kernel {
            guard let version = node.kernel, let limit = KubernetesBreakingChange.version(kernel), version < limit
            else {
                return false
            }
        }
        if when.servers == true, !servers.contains(node.name) || servers.count < 2 { return false }
        if let from = when.from, old.map({ $0 >= from }) ?? true { return false }
        return when.lands != true || change.minor == new
    }

    /// Returns why the breaking change affects the node, such as `worker-1 has cgroup v1`. Nil if the node is not
    /// affected. A non-nil `weight` replaces the change's usual severity.
    private func subject(
        of change: KubernetesBreakingChange,
        _ node: Node
    ) -> (text: String, weight: KubernetesBreakingChange.Severity?)? {
        guard let when = change.when else { return nil }
        if when.cgroups != nil { return cgroupSubject(of: node, change) }
        if when.runtime != nil { return ("\(node.name) runs \(node.containerRuntime)", nil) }
        if when.kernel != nil, let kernel = node.kernel { return ("\(node.name) runs Linux \(kernel)", nil) }
        if when.servers != nil { return ("\(node.name) is one of \(servers.count) API servers", nil) }
        return ("\(node.name) would skip intermediate Kubernetes versions", nil)
    }

    private func cgroupSubject(
        of node: Node,
        _ change: KubernetesBreakingChange
    ) -> (String, KubernetesBreakingChange.Severity?)? {
        func states(_ name: String, _ value: String) -> Bool {
            [node.name, ""].contains { location in
                arguments[location, default: []].contains { $0.name == name && $0.value == value }
            }
        }
        if change.component == "kubelet", states(KubernetesComponentSetting.failCgroupV1, "false") { return nil }
        if cluster.upgradeCheckData.inspectedNodes.contains(node.name) {
            return states(KubernetesComponentSetting.cgroupVersion, "1") ? ("\(node.name) uses cgroup v1", nil) : nil
        }
        guard CgroupDefaults.usesV1(on: node.systemImage) else { return nil }
        return ("\(node.name) runs \(node.systemImage), which defaults to cgroup v1", .warning)
    }
}

extension KubernetesDistribution {
    /// The distribution's name as written in the built-in JSON tables, such as `k3s`.
    var key: String { name.lowercased() }
}

extension Cluster {
    /// True if the control plane runs as static pods, and no node shows another distribution.
    fileprivate var looksLikeKubeadm: Bool {
        guard !effectiveServerVersions.isEmpty || !etcdVersions.isEmpty else { return false }
        return nodes.allSatisfy { $0.kubeletVersion?.distribution == nil && !$0.isTalos }
    }
}

extension KubernetesBreakingChange {
    /// Tells the user what this release change breaks, for example that the component does not start. Used if `effect`
    /// is not set.
    fileprivate var defaultEffect: String {
        switch kind {
        case .gate where set != nil: "the component rejects this value and fails to start"
        case .gate: "this feature gate is no longer recognized and will prevent the component from starting"
        case .configuration: "this configuration is no longer accepted and will prevent the component from starting"
        default:
            when == nil && !name.contains("=")
                ? "this argument is no longer recognized and prevents startup"
                : "the component rejects this value and fails to start"
        }
    }

    /// The argument as a message shows it.
    fileprivate func displayText(_ argument: KubernetesComponentSetting) -> String {
        if kind == .gate { return "the feature gate \(name)\(set.map { "=\($0)" } ?? "")" }
        if name.hasPrefix("--"), when == nil { return name }
        return argument.value.isEmpty ? argument.name : "\(argument.name)=\(argument.value)"
    }
}
