import ClusterModel
import Config
import PlanModel

/// Checks the `requires` section of a playbook against what the cluster's API shows. Needs no SSH.
struct PlaybookRequirementCheck {
    private let request: PlanRequest
    private let nodes: [Node]
    private let distributionName: String
    /// The cluster's Kubernetes distribution, such as k3s. Nil if the cluster does not show which tool has installed
    /// it.
    private let distribution: PlaybookRequirements.KubernetesDistributionName?
    private let siteKind: KubernetesInstallationType?

    init(_ request: PlanRequest, in cluster: Cluster) {
        self.request = request
        nodes = cluster.nodes.filter(request.includes)
        siteKind = KubernetesInstallationType(of: cluster)
        distributionName = cluster.skewPolicy.name
        distribution = PlaybookRequirements.KubernetesDistributionName(rawValue: distributionName.lowercased())
    }

    /// A cluster that shows no distribution is accepted by a playbook for kubeadm. So kubeadm's rules apply to its plan.
    static func assumeDistribution(of playbook: Playbook, in cluster: inout Cluster) {
        guard playbook.requires.distributions == [.kubeadm], cluster.skewPolicy == .standard else { return }
        cluster.upgradeCheckData.isKubeadm = true
    }

    /// Returns a blocking finding for each requirement of the playbook that a node does not meet.
    func findings(of playbook: Playbook) throws -> [Finding] {
        let unmet = nodes.flatMap { node in unmetRequirements(of: playbook, on: node).map { (node.name, $0) } }
        if unmet.isEmpty { return [] }
        let fix: LocalizableMessage =
            try suggestion().map { "use the matching playbook: --playbook \($0)" }
            ?? "use a playbook that supports the selected nodes, or leave out any unsupported nodes"
        return unmet.map { node, unmet in
            Finding(
                rule: .playbookRequirement,
                severity: .obstacle,
                node: node,
                subject: unmet.key,
                message: unmet.problem,
                fix: fix
            )
        }
    }

    /// Warns if a playbook without `requires.purpose` seems to be made for another kind of plan. This is no obstacle,
    /// because a script might name its version itself, or might serve both kinds.
    func purposeWarning(for playbook: Playbook) -> String? {
        guard playbook.requires.purposes.isEmpty else { return nil }
        let name = ScriptEnvironmentVariables.targetVersionName
        let scripts = playbook.distinctSteps.flatMap { $0.scripts.map(\.text) }
        let uploads = playbook.distinctSteps.flatMap { $0.uploads.map(\.file.text) }
        let problem: String
        if purpose == .upgrade {
            if (scripts + uploads + playbook.functions.map(\.text)).contains(where: { $0.contains(name) }) {
                return nil
            }
            problem = "never uses $\(name), so it might not upgrade the nodes"
        } else {
            let mayBeEmpty = scripts.contains { $0.contains(/TARGET_VERSION:?[-+]|-[nz] "?\$\{?TARGET_VERSION/) }
            if mayBeEmpty || !scripts.contains(where: { $0.contains(name) }) { return nil }
            problem = "uses $\(name), which `plan \(purpose.rawValue)` leaves empty"
        }
        return "playbook \(playbook.name) \(problem). If this is intended, silence this warning by adding `requires: "
            + "{purpose: \(purpose.rawValue)}` to the playbook"
    }

    /// Returns the name of the built-in playbook that fits this plan and all its nodes. Nil if there is none.
    func suggestion() throws -> String? {
        let names: [String] =
            switch purpose {
            case .upgrade: siteKind?.playbook.map { [$0] } ?? []
            case .maintenance: ["os-patch", "kernel-reboot"]
            case .replace: []
            }
        return try names.first { name in
            guard let playbook = try PlaybookCatalog.playbook(named: name) else { return false }
            // Talos has no SSH.
            if playbook.needsSSH, nodes.contains(where: \.isTalos) { return false }
            return nodes.allSatisfy { unmetRequirements(of: playbook, on: $0).isEmpty }
        }
    }

    private var purpose: PlaybookRequirements.SupportedNodeOperation {
        request.installedVersion != nil ? .upgrade : request.returnsNodes ? .maintenance : .replace
    }

    private func unmetRequirements(of playbook: Playbook, on node: Node) -> [(key: String, problem: LocalizableMessage)]
    {
        let (name, requires) = (playbook.name, playbook.requires)
        var unmet: [(key: String, problem: LocalizableMessage)] = []
        if !allowsPurpose(requires.purposes) {
            let wanted = Self.list(requires.purposes.map { "`plan \($0.rawValue)`" })
            unmet.append(("purpose", "playbook \(name) supports only \(wanted), not \("`plan \(purpose.rawValue)`")"))
        }
        if !allowsDistribution(requires.distributions) {
            let wanted = Self.list(requires.distributions.map(\.rawValue))
            let problem: LocalizableMessage =
                distribution == nil
                ? "playbook \(name) requires \(wanted), but this cluster does not appear to run that distribution"
                : "playbook \(name) requires \(wanted), but this cluster runs \(distributionName)"
            unmet.append(("distributions", problem))
        }
        if !requires.allows(system: node.systemImage) {
            let wanted = Self.list(requires.systems.map(\.rawValue))
            unmet.append(
                (
                    "systems",
                    "playbook \(name) does not support this node's OS (supported: \(wanted); found: \(node.systemImage))"
                )
            )
        }
        return unmet
    }

    /// True if the playbook may be used for this kind of plan, such as an upgrade. A playbook for maintenance is also
    /// allowed in a plan that replaces a node.
    private func allowsPurpose(_ purposes: [PlaybookRequirements.SupportedNodeOperation]) -> Bool {
        purposes.isEmpty || purposes.contains(purpose) || purpose == .replace && purposes.contains(.maintenance)
    }

    /// True if the playbook supports the cluster's Kubernetes distribution.
    ///
    /// Node objects reveal every distribution except kubeadm. So an unknown distribution counts as kubeadm. If that
    /// guess is wrong, the preflight checks report it.
    private func allowsDistribution(_ distributions: [PlaybookRequirements.KubernetesDistributionName]) -> Bool {
        distributions.isEmpty || distributions.contains(distribution ?? .kubeadm)
    }

    private static func list(_ names: [String]) -> String { names.joined(separator: ", ") }
}
