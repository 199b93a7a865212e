package import ClusterModel
package import PlanModel

/// The sequence of versions that an upgrade installs, following <https://kubernetes.io/releases/version-skew-policy/>.
///
/// API servers go one minor version at a time. Workers skip minor versions if the skew policy and their distribution
/// allow it.
package struct UpgradePath: Hashable, Sendable {
    /// One version of the upgrade, and the nodes that get it. Control-plane nodes go first. Both node lists are empty
    /// if the version is only for non-Kubernetes control-plane machines.
    package struct VersionStep: Hashable, Sendable {
        package var version: Version
        package var controlPlane: [String]
        package var workers: [String]

        package init(version: Version, controlPlane: [String] = [], workers: [String] = []) {
            self.version = version
            self.controlPlane = controlPlane
            self.workers = workers
        }

        package var nodes: [String] { controlPlane + workers }
    }

    /// A node to upgrade. Its version is nil if unknown.
    package struct UpgradingNode: Hashable, Sendable {
        package var name: String
        package var version: Version?
        /// The version of the node's API server. Nil means the same version as the kubelet.
        var apiServerVersion: Version?
        /// True if the node's API server is older than the target version. This is possible even if the kubelet already
        /// has the target version.
        var hasOlderServer = false

        package init(name: String, version: Version?) {
            self.name = name
            self.version = version
        }
    }

    /// The steps of the upgrade, in order. The last one has the target version, and includes the nodes of unknown
    /// version.
    package private(set) var versionSteps: [VersionStep] = []
    private let intermediateVersions: [Version]
    private let skewPolicy: VersionSkewPolicy
    private let skipsMinors: Bool

    /// The requested intermediate versions that the path does not use.
    package var unusedIntermediateVersions: [Version] {
        intermediateVersions.filter { stop in !versionSteps.contains { $0.version == stop } }
    }

    /// Computes the upgrade steps to `target`.
    ///
    /// - Parameter skipsMinors: If true, workers may skip minor versions, even if their distribution does not support
    ///   that. The version skew limit still applies.
    package init(
        to target: Version,
        by intermediateVersions: [Version] = [],
        controlPlane: [UpgradingNode],
        workers: [UpgradingNode],
        skewPolicy: VersionSkewPolicy = .standard,
        skipsMinors: Bool = false
    ) {
        (self.intermediateVersions, self.skewPolicy, self.skipsMinors) = (intermediateVersions, skewPolicy, skipsMinors)
        var members = controlPlane.filter { !Self.hasReached($0, target) }
        var others = workers.filter { !Self.hasReached($0, target) }
        let slowest = members.compactMap { $0.minor(of: target.major) }.min() ?? target.minor
        for minor in slowest..<max(slowest, target.minor) {
            addWorkerStep(&others, before: minor + 1, target: target)
            if minor + 1 < target.minor {
                addControlPlaneStep(&members, to: intermediateVersion(target.major, minor + 1))
            }
        }
        let last = VersionStep(version: target, controlPlane: members.map(\.name), workers: others.map(\.name))
        if !last.nodes.isEmpty { versionSteps.append(last) }
    }

    /// Returns the patch release that the user chose for this minor version. If there is none, returns a version
    /// without a patch number, such as `1.36`.
    private func intermediateVersion(_ major: Int, _ minor: Int) -> Version {
        intermediateVersions.first { $0.major == major && $0.minor == minor } ?? Version(major: major, minor: minor)
    }

    private static func hasReached(_ node: UpgradingNode, _ target: Version) -> Bool {
        !node.hasOlderServer && node.version.map { $0.reaches(target) } ?? false
    }

    /// Adds a step that upgrades the older control-plane nodes to `version`.
    private mutating func addControlPlaneStep(_ members: inout [UpgradingNode], to version: Version) {
        let behind = members.indices.filter { members[$0].minor(of: version.major).map { $0 < version.minor } ?? false }
        if behind.isEmpty { return }
        add(VersionStep(version: version, controlPlane: behind.map { members[$0].name }))
        for index in behind { (members[index].version, members[index].apiServerVersion) = (version, nil) }
    }

    /// The API servers are about to move to `minor`. Workers are upgraded first if the version skew would get too
    /// large. Other workers join this step if that saves them upgrades later.
    private mutating func addWorkerStep(_ workers: inout [UpgradingNode], before minor: Int, target: Version) {
        let now = intermediateVersion(target.major, minor - 1)
        let limit = allowedLag(minor)
        let behind = workers.indices.filter { index in
            workers[index].minor(of: target.major).map { $0 < now.minor } ?? false
        }
        guard behind.contains(where: { (workers[$0].minor(of: target.major) ?? minor) < minor - limit }) else { return }
        let leaving = behind.filter { index in
            guard let own = workers[index].minor(of: target.major) else { return false }
            let stops = minIntermediateUpgrades(from: own, server: now.minor, to: target.minor)
            return own < minor - limit
                || (stops > 0 && minIntermediateUpgrades(from: now.minor, server: now.minor, to: target.minor) < stops)
        }
        add(VersionStep(version: now, workers: leaving.map { workers[$0].name }))
        for index in leaving { workers[index].version = now }
    }

    /// Counts the extra upgrades that a worker needs before it reaches `target`. To get the minimum, the worker is
    /// upgraded only when the version skew limit forces it.
    private func minIntermediateUpgrades(from worker: Int, server: Int, to target: Int) -> Int {
        var worker = worker
        var count = 0
        for next in server + 1..<max(server + 1, target + 1) where next - worker > allowedLag(next) {
            worker = next - 1
            count += 1
        }
        return count
    }

    private func allowedLag(_ minor: Int) -> Int {
        skipsMinors ? skewPolicy.allowedLag(ofServer: minor) : skewPolicy.plannedLag(ofServer: minor)
    }

    /// Appends a step. A step with only workers is merged into the previous step if both have the same version.
    private mutating func add(_ versionStep: VersionStep) {
        if let last = versionSteps.indices.last, versionSteps[last].version == versionStep.version,
            versionStep.controlPlane.isEmpty
        {
            versionSteps[last].workers += versionStep.workers
        } else {
            versionSteps.append(versionStep)
        }
    }
}

extension UpgradePath.UpgradingNode {
    /// The node's current minor version. Nil if the version is unknown, or if its major version differs from `major`.
    fileprivate func minor(of major: Int) -> Int? {
        (apiServerVersion ?? version).flatMap { $0.major == major ? $0.minor : nil }
    }
}

extension UpgradePath {
    /// Creates the upgrade path for the nodes that the request includes. Nil if the request is not an upgrade.
    package init?(of request: PlanRequest, in cluster: Cluster) {
        guard let target = request.targetVersion else { return nil }
        let selected = cluster.nodes.filter(request.includes)
        let controlPlane = cluster.controlPlane
        func named(_ nodes: [Node]) -> [UpgradingNode] {
            nodes.map { node in
                var upgrading = UpgradingNode(name: node.name, version: node.kubeletVersion)
                if controlPlane.servers[node.name] != nil {
                    upgrading.apiServerVersion = cluster.apiVersion(on: node)
                    upgrading.hasOlderServer = cluster.hasOlderServer(on: node, than: target)
                }
                return upgrading
            }
        }
        // Treat control-plane machines outside the cluster as outdated, so that they are always upgraded. Evenkeel sees
        // the version of only one of them. The others might be older.
        var controllers = UpgradingNode(name: "", version: cluster.currentVersion)
        controllers.hasOlderServer = true
        self.init(
            to: target,
            by: request.intermediateVersions,
            controlPlane: named(selected.filter { controlPlane.contains($0.name) })
                + (request.upgradesControllers ? [controllers] : []),
            workers: named(selected.filter { !controlPlane.contains($0.name) }),
            skewPolicy: cluster.skewPolicy,
            skipsMinors: request.skipsMinors
        )
        for index in versionSteps.indices { versionSteps[index].controlPlane.removeAll { $0 == controllers.name } }
    }
}
