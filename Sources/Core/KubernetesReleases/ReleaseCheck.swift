package import ClusterModel

/// Holds what the releases on an upgrade's way take away or demand against what the cluster shows.
package struct ReleaseCheck: Sendable {
    /// An argument, and what some release has against it.
    private struct Match: Hashable {
        var fact: ReleaseChange
        var argument: ComponentArgument
    }

    let cluster: Cluster
    let table: ReleaseTable
    let servers: Set<String>
    /// By node; those that are the same for all have no name.
    private let arguments: [String: [ComponentArgument]]
    private let nodeMatches: [String: [Match]]
    /// Where an argument stands from which the programs have it, by fact and component.
    private let origins: [[String]: String]
    /// Of arguments that are the same for all nodes.
    private let sharedMatches: [Match]
    /// Nobody knows of another installer.
    let mayBeKubeadm: Bool
    /// By node: the release of the distribution, where that has a member of etcd built in, whose own version no pod tells.
    private let builtInMembers: [String: Version]

    /// - Parameter servers: the nodes that serve the API.
    package init(_ cluster: Cluster, servers: Set<String>, table: ReleaseTable = .kubernetes) {
        (self.cluster, self.servers, self.table) = (cluster, servers, table)
        arguments = Dictionary(grouping: cluster.upgradeCheckData.arguments) { $0.node ?? "" }
        let matches = cluster.upgradeCheckData.arguments.flatMap { argument in
            table.changes(affecting: argument).map { Match(fact: $0, argument: argument) }
        }
        nodeMatches = Dictionary(grouping: matches.filter { $0.argument.node != nil }) { $0.argument.node ?? "" }
        // What stands in a configuration, and has reached the programs, is told of them.
        let shared = matches.filter { $0.argument.node == nil }
        origins = Dictionary(
            shared.compactMap { match in
                match.argument.source.map { ([match.fact.name, match.argument.component], $0) }
            }
        ) { first, _ in first }
        let reported = Set(nodeMatches.values.joined().map { [$0.fact.name, $0.argument.component] })
        sharedMatches = shared.filter { !reported.contains([$0.fact.name, $0.argument.component]) }
        mayBeKubeadm = cluster.upgradeCheckData.isKubeadm || cluster.looksLikeKubeadm
        builtInMembers = cluster.builtInMembers
    }

    /// What an upgrade of one node meets.
    ///
    /// - Parameters:
    ///   - old: the minor that the node has before; nil where nobody states it.
    ///   - new: the minor that it gets.
    ///   - handled: whether the steps on the node deal with an argument by themselves.
    package func issues(
        of node: Node,
        from old: Int?,
        to new: Int,
        handled: (String) -> Bool = { _ in false }
    ) -> [UpgradeIssue] {
        let matches = (nodeMatches[node.name] ?? []) + sharedMatches.filter { runs($0.argument.component, on: node) }
        var found = matches.compactMap { match -> UpgradeIssue? in
            guard match.fact.isCrossed(from: old, to: new), isMet(match.fact, by: node, old, new) else { return nil }
            var result = issue(of: node, match, to: new, handled)
            result.component = match.argument.component
            return result
        }
        for fact in table.nodeChanges where fact.isCrossed(from: old, to: new) {
            guard isMet(fact, by: node, old, new), let subject = subject(of: fact, node) else { continue }
            found.append(issue(fact, subject.text, weight: subject.weight))
        }
        return found + skippedKubeadmCleanups(node, old, new, handled)
    }

    /// One concern for all these nodes, whose members of etcd are too old for the fact.
    package func issue(_ fact: ReleaseChange, ofMembers nodes: [String]) -> UpgradeIssue {
        issue(fact, subject(of: fact, members: nodes), weight: nil)
    }

    private func subject(of fact: ReleaseChange, members nodes: [String]) -> String {
        let isBuiltIn = fact.when?.fixedIn != nil
        let found = nodes.compactMap { isBuiltIn ? builtInMembers[$0] : memberVersion(on: $0) }
        let versions = Set(found).sorted().map { "\($0)" }.joined(separator: " and ")
        let what = isBuiltIn ? "\(versions), whose etcd is older than \(fact.when?.member ?? "")" : "etcd \(versions)"
        return "\(nodes.joined(separator: ", ")) \(nodes.count == 1 ? "runs" : "run") \(what)"
    }

    private func issue(_ fact: ReleaseChange, _ subject: String, weight: ReleaseChange.Severity?) -> UpgradeIssue {
        var result = UpgradeIssue(fact, subject, effect: fact.effect ?? "", severity: weight)
        if mayBeKubeadm, let own = fact.withKubeadm {
            result.fix = "\(LocalizableMessage(own.remedy)): \(command: LocalizableMessage(own.command))"
        }
        return result
    }

    /// The version of the node's member of etcd, after the minors through which the plan has taken the node so far.
    private func memberVersion(on node: String) -> Version? {
        guard let present = cluster.memberVersions[node] else { return nil }
        let brought = cluster.upgradeCheckData.passedMinors[node, default: []].compactMap(table.etcdMinor).max()
        return brought.flatMap { $0.hasLaterMinor(than: present) ? $0 : nil } ?? present
    }

    /// A program with a configuration for all nodes runs on those where it belongs.
    private func runs(_ component: String, on node: Node) -> Bool {
        component == "kubelet" ? true : servers.isEmpty || servers.contains(node.name)
    }

    private func issue(of node: Node, _ match: Match, to new: Int, _ handled: (String) -> Bool) -> UpgradeIssue {
        let (fact, argument) = (match.fact, match.argument)
        let location = argument.node.map { "on \($0)" } ?? argument.source.map { "in \($0)" } ?? "on \(node.name)"
        let subject = "\(argument.component) \(location) has \(fact.displayText(argument))"
        // The argument goes with the upgrade itself.
        let isTakenOut =
            fact.cleaner.map { cleaner in
                mayBeKubeadm
                    && (new == cleaner || cluster.upgradeCheckData.passedMinors[node.name]?.contains(cleaner) == true)
            } ?? false
        if isTakenOut, let cleaner = fact.cleaner {
            let effect = "the program does not know it; kubeadm takes it out with 1.\(cleaner)"
            return UpgradeIssue(fact, subject, effect: effect, severity: .info, fix: "nothing to do with kubeadm")
        }
        let isHandled = fact.kind != .gate && handled(argument.name)
        let origin = argument.source ?? origins[[fact.name, argument.component]]
        let file = origin.map { " (it stands in \($0))" } ?? ""
        return UpgradeIssue(
            fact,
            subject,
            effect: fact.effect ?? fact.defaultEffect,
            severity: isHandled ? .info : nil,
            fix: fact.advice + (argument.node == nil ? "" : file)
        )
    }

    /// kubeadm writes an argument on each node that it joins, and takes it out in one release only. Where nobody has looked at
    /// the node, it is taken to be there.
    private func skippedKubeadmCleanups(
        _ node: Node,
        _ old: Int?,
        _ new: Int,
        _ handled: (String) -> Bool
    ) -> [UpgradeIssue] {
        guard cluster.upgradeCheckData.isKubeadm, let old, !cluster.upgradeCheckData.inspectedNodes.contains(node.name)
        else { return [] }
        return table.kubeadmCleanups.filter { $0.minor > old && $0.minor < new }.map { fact in
            let argument = fact.when?.argument ?? fact.name
            let subject = "\(node.name) goes from 1.\(old) to 1.\(new) in one step with the argument \(argument)"
            return UpgradeIssue(fact, subject, effect: fact.effect ?? "", severity: handled(argument) ? .info : nil)
        }
    }
}

// MARK: Nodes

extension ReleaseCheck {
    /// Whether all holds that the fact asks of a node.
    private func isMet(_ fact: ReleaseChange, by node: Node, _ old: Int?, _ new: Int) -> Bool {
        if fact.component == "kubeadm", !mayBeKubeadm { return false }
        guard let when = fact.when else { return true }
        if let runtime = when.runtime {
            guard node.containerRuntime.hasPrefix("\(runtime)://") else { return false }
            if let before = when.before {
                let text = node.containerRuntime.dropFirst(runtime.count + 3)
                guard let version = Version(text), let limit = ReleaseChange.version(before), version < limit else {
                    return false
                }
            }
        }
        if when.devices == true, node.allocatable.extended.keys.allSatisfy({ !$0.contains("/") }) { return false }
        if let kernel = when.kernel {
            guard let version = node.kernel, let limit = ReleaseChange.version(kernel), version < limit else {
                return false
            }
        }
        if let fixedIn = when.fixedIn {
            guard hasOldBuiltInMember(node, fact, fixedIn.compactMap { Version($0) }) else { return false }
        } else if let member = when.member {
            guard let version = memberVersion(on: node.name), let limit = Version(member) else { return false }
            // Once a member has the next minor, the others follow: half-way is no place to stay.
            let isUnderWay = cluster.memberVersions.values.contains { $0.hasLaterMinor(than: limit) }
            guard version < limit, !isUnderWay else { return false }
        }
        if when.servers == true, !servers.contains(node.name) || servers.count < 2 { return false }
        if let from = when.from, old.map({ $0 >= from }) ?? true { return false }
        return when.lands != true || fact.minor == new
    }

    /// A release without a patch stands for the newest patch. Once a member has the fact's minor, the others have to follow.
    private func hasOldBuiltInMember(_ node: Node, _ fact: ReleaseChange, _ fixedIn: [Version]) -> Bool {
        guard let release = builtInMembers[node.name], release.distribution?.key == fact.component else { return false }
        return release.patch != nil && !fixedIn.contains(where: release.reaches)
            && builtInMembers.values.allSatisfy { $0.minor < fact.minor }
    }

    /// What of the node is meant, and how sure that is. Nil where the node is not concerned.
    private func subject(of fact: ReleaseChange, _ node: Node) -> (text: String, weight: ReleaseChange.Severity?)? {
        guard let when = fact.when else { return nil }
        if when.cgroups != nil { return cgroupSubject(of: node, fact) }
        if when.runtime != nil { return ("\(node.name) runs \(node.containerRuntime)", nil) }
        if when.kernel != nil, let kernel = node.kernel { return ("\(node.name) runs Linux \(kernel)", nil) }
        if when.member != nil { return (subject(of: fact, members: [node.name]), nil) }
        if when.servers != nil { return ("\(node.name) is one of \(servers.count) API servers", nil) }
        return ("\(node.name) does not stop on its way", nil)
    }

    private func cgroupSubject(of node: Node, _ fact: ReleaseChange) -> (String, ReleaseChange.Severity?)? {
        func states(_ name: String, _ value: String) -> Bool {
            [node.name, ""].contains { location in
                arguments[location, default: []].contains { $0.name == name && $0.value == value }
            }
        }
        if fact.component == "kubelet", states(ComponentArgument.failCgroupV1, "false") { return nil }
        if cluster.upgradeCheckData.inspectedNodes.contains(node.name) {
            return states(ComponentArgument.cgroupVersion, "1") ? ("\(node.name) has cgroup v1", nil) : nil
        }
        guard CgroupDefaults.usesV1(on: node.systemImage) else { return nil }
        return ("\(node.name) runs \(node.systemImage), which has cgroup v1 unless it is told otherwise", .warning)
    }
}

extension KubernetesDistribution {
    /// As the tables call it: `k3s`.
    var key: String { name.lowercased() }
}

extension Cluster {
    fileprivate var builtInMembers: [String: Version] {
        let ofDistribution = nodes.filter { $0.kubeletVersion?.distribution != nil && memberVersions[$0.name] == nil }
        // Finding the members costs a look at all pods.
        if ofDistribution.isEmpty { return [:] }
        let members = controlPlane.members
        return ofDistribution.reduce(into: [:]) { if members[$1.name] != nil { $0[$1.name] = $1.kubeletVersion } }
    }

    /// Its API servers run as static pods, and nothing speaks for another installer.
    fileprivate var looksLikeKubeadm: Bool {
        guard !effectiveServerVersions.isEmpty || !memberVersions.isEmpty else { return false }
        return nodes.allSatisfy { $0.kubeletVersion?.distribution == nil && !$0.isTalos }
    }
}

extension ReleaseChange {
    /// What happens where nothing else is stated.
    fileprivate var defaultEffect: String {
        switch kind {
        case .gate where set != nil: "the program refuses that value, and does not start"
        case .gate: "the program does not know this feature gate, and does not start"
        case .configuration: "the program refuses this configuration, and does not start"
        default:
            when == nil && !name.contains("=")
                ? "the program does not know this argument, and does not start"
                : "the program refuses this value, and does not start"
        }
    }

    /// The argument as far as it matters.
    fileprivate func displayText(_ argument: ComponentArgument) -> String {
        if kind == .gate { return "the feature gate \(name)\(set.map { "=\($0)" } ?? "")" }
        if name.hasPrefix("--"), when == nil { return name }
        return argument.value.isEmpty ? argument.name : "\(argument.name)=\(argument.value)"
    }
}
