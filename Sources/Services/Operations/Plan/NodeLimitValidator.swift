import ClusterModel
import Config
import PlanModel
import SSH
import Support
import Verifier

/// Refuses a limit that matches no node, because it would not protect the node that it was meant for.
///
/// Only new plans and new runs are checked. A run that has begun must be able to end after a node has left the cluster.
struct NodeLimitValidator {
    private let settings: Settings
    private let cluster: Cluster
    private let file: String

    init(_ settings: Settings, file: String?, in cluster: Cluster) {
        (self.settings, self.file, self.cluster) = (settings, file ?? "evenkeel.yaml", cluster)
    }

    /// - Parameter policy: the policy of the new plan, with the pools of the settings and of the options.
    func check(_ policy: MaintenancePolicy) throws {
        try checkSkipList()
        try checkNodeSettings()
        for selector in policy.pools.map(\.selector) {
            guard let problem = UnmatchedNodeSelectorExplainer(selector, in: cluster).problem else { continue }
            let isOption = !settings.policy.pools.contains { $0.selector == selector }
            let place = isOption ? "--pool" : "\(file): policy.pools:"
            throw UserError("\(place) \(selector.text) \(problem)", isUsageError: isOption)
        }
    }

    /// A plan can be older than the skip list, or come from another computer. A rollback must stay possible.
    func check(newRunOf plan: Plan) throws {
        if plan.request.trialPhase?.kind == .back { return }
        try checkSkipList()
        try refuseSkipped(among: plan.nodes + plan.request.machines.map(\.name))
    }

    func refuseSkipped(among nodes: [String]) throws {
        guard let node = nodes.first(where: settings.policy.skippedNodes.contains) else { return }
        throw UserError(
            "\(file): policy.skip lists \(node), but the plan would drain that node: remove the node from policy.skip or from the plan"
        )
    }

    private func checkSkipList() throws {
        for name in settings.policy.skippedNodes where !settings.machines.contains(where: { $0.name == name }) {
            guard let problem = NodeNameValidator.problem(of: name, in: cluster) else { continue }
            throw UserError("\(file): policy.skip lists `\(name)`, but there is \(problem) or remove the entry")
        }
    }

    private func checkNodeSettings() throws {
        if cluster.nodes.isEmpty { return }
        let gateways = settings.kubernetes.via + settings.swarm.via + (settings.loadBalancer?.via ?? [])
        var hosts: [(name: String, labels: Labels)] = cluster.nodes.map { ($0.name, $0.labels) }
        hosts += settings.machines.map { ($0.name, $0.labels) }
        for gateway in gateways.compactMap({ SSHJumpHost($0) }) { hosts.append((gateway.host, [:])) }
        for entry in settings.nodes
        where !hosts.contains(where: { entry.match.matches(name: $0.name, labels: $0.labels) }) {
            let match =
                switch entry.match {
                case .name(let pattern): pattern.description
                case .label(let selector): selector.text
                }
            throw UserError("\(file): the `nodes` entry `\(match)` matches no node; fix or remove the entry")
        }
    }
}
