package import ClusterModel

/// The versions through which an upgrade takes the nodes, by the version skew policy of Kubernetes
/// (<https://kubernetes.io/releases/version-skew-policy/>).
///
/// API servers go up one minor at a time. A kubelet is never newer than the oldest of them, and at most three minors
/// older than the newest from 1.28 on, two before; so workers are raised only when the next step of the control plane
/// would leave them too far behind, and then as far as they may go. Most distributions want them to go through every minor.
///
/// On a control-plane node the version of the API server counts; it is taken to be that of the kubelet where nothing tells
/// of another.
package struct UpgradePath: Hashable, Sendable {
    /// Some nodes go to one version, those of the control plane first.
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

    /// A node that is to be raised; nil stands for a version that nobody states.
    package struct UpgradingNode: Hashable, Sendable {
        package var name: String
        package var version: Version?
        /// Of the API server on it; nil for that of its kubelet.
        var server: Version?
        /// Its kubelet may be there, and its API server not.
        var hasOlderServer = false

        package init(name: String, version: Version?) {
            self.name = name
            self.version = version
        }
    }

    /// The last one has the wanted version, the others minors, with a patch where `stops` names one. Nodes that are there
    /// already, or beyond, are in none; a node of unknown version is in the last.
    package private(set) var hops: [VersionStep] = []
    private let intermediateVersions: [Version]
    private let skewPolicy: VersionSkewPolicy
    private let skipsMinors: Bool

    /// Patches that no node gets: the way does not lead through their minors.
    package var unusedIntermediateVersions: [Version] {
        intermediateVersions.filter { stop in !hops.contains { $0.version == stop } }
    }

    /// - Parameters:
    ///   - target: the wanted version.
    ///   - stops: the patch of a minor on the way, for those minors of which it is known.
    ///   - controlPlane: the control-plane nodes that are to go there.
    ///   - workers: the workers that are to go there.
    ///   - way: of the distribution.
    ///   - skipsMinors: workers go over minors wherever they may lag so far behind, whatever the distribution wants.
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
            addWorkerHop(&others, before: minor + 1, target: target)
            if minor + 1 < target.minor {
                addControlPlaneHop(&members, to: intermediateVersion(target.major, minor + 1))
            }
        }
        let last = VersionStep(version: target, controlPlane: members.map(\.name), workers: others.map(\.name))
        if !last.nodes.isEmpty { hops.append(last) }
    }

    /// Where nodes stop that pass through a minor.
    private func intermediateVersion(_ major: Int, _ minor: Int) -> Version {
        intermediateVersions.first { $0.major == major && $0.minor == minor } ?? Version(major: major, minor: minor)
    }

    private static func hasReached(_ node: UpgradingNode, _ target: Version) -> Bool {
        !node.hasOlderServer && node.version.map { $0.reaches(target) } ?? false
    }

    /// Takes the members that are behind `version` there.
    private mutating func addControlPlaneHop(_ members: inout [UpgradingNode], to version: Version) {
        let behind = members.indices.filter { members[$0].minor(of: version.major).map { $0 < version.minor } ?? false }
        if behind.isEmpty { return }
        add(VersionStep(version: version, controlPlane: behind.map { members[$0].name }))
        for index in behind { (members[index].version, members[index].server) = (version, nil) }
    }

    /// Takes the workers up that an API server of `minor` would leave too far behind, and those others with them that
    /// have to stop on the way once more in any case.
    private mutating func addWorkerHop(_ workers: inout [UpgradingNode], before minor: Int, target: Version) {
        let now = intermediateVersion(target.major, minor - 1)
        let limit = allowedLag(minor)
        let behind = workers.indices.filter { index in
            workers[index].minor(of: target.major).map { $0 < now.minor } ?? false
        }
        guard behind.contains(where: { (workers[$0].minor(of: target.major) ?? minor) < minor - limit }) else { return }
        let leaving = behind.filter { index in
            guard let own = workers[index].minor(of: target.major) else { return false }
            let stops = minIntermediateHops(from: own, server: now.minor, to: target.minor)
            return own < minor - limit
                || (stops > 0 && minIntermediateHops(from: now.minor, server: now.minor, to: target.minor) < stops)
        }
        add(VersionStep(version: now, workers: leaving.map { workers[$0].name }))
        for index in leaving { workers[index].version = now }
    }

    /// Stops on the way up that a worker cannot do without: it waits as long as it may, and then takes what there is.
    private func minIntermediateHops(from worker: Int, server: Int, to target: Int) -> Int {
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

    /// Workers that go where the control plane has just gone share its hop.
    private mutating func add(_ hop: VersionStep) {
        if let last = hops.indices.last, hops[last].version == hop.version, hop.controlPlane.isEmpty {
            hops[last].workers += hop.workers
        } else {
            hops.append(hop)
        }
    }
}

extension UpgradePath.UpgradingNode {
    /// Where it stands on the way.
    fileprivate func minor(of major: Int) -> Int? { (server ?? version).flatMap { $0.major == major ? $0.minor : nil } }
}

extension UpgradePath {
    /// The path of the nodes that `campaign` includes; nil where it upgrades nothing.
    package init?(of request: PlanRequest, in cluster: Cluster) {
        guard let target = request.targetVersion else { return nil }
        let selected = cluster.nodes.filter(request.includes)
        let controlPlane = cluster.controlPlane
        func named(_ nodes: [Node]) -> [UpgradingNode] {
            nodes.map { node in
                var upgrading = UpgradingNode(name: node.name, version: node.kubeletVersion)
                if controlPlane.servers[node.name] != nil {
                    upgrading.server = cluster.apiVersion(on: node)
                    upgrading.hasOlderServer = cluster.hasOlderServer(on: node, than: target)
                }
                return upgrading
            }
        }
        self.init(
            to: target,
            by: request.intermediateVersions,
            controlPlane: named(selected.filter { controlPlane.contains($0.name) }),
            workers: named(selected.filter { !controlPlane.contains($0.name) }),
            skewPolicy: cluster.skewPolicy,
            skipsMinors: request.skipsMinors
        )
    }
}
