package import ClusterModel
import PlanModel

extension PlanVerifier.WaveReplay {
    /// Checks the rules for control-plane nodes. They leave one at a time, and in an upgrade alone and before the
    /// workers. The drain must not break the etcd quorum or stop the last API
    /// server.
    func controlPlaneViolations(_ wave: Wave) -> [PlanViolation] {
        let members = members(of: wave)
        let leaving = members.filter(isControlPlane)
        guard let first = leaving.first.map({ node($0).name }) else { return [] }
        var violations: [PlanViolation.ControlPlaneViolation] = []
        if leaving.count > 1 { violations.append(.several(leaving.map { node($0).name })) }
        if leaving.count < members.count, !verifier.mayGoBesideWorkers(first) { violations.append(.withWorkers(first)) }
        if followsWorkers(wave), leaving.contains(where: servesAPI) { violations.append(.afterWorkers(first)) }
        violations += availabilityViolations(without: leaving)
        return violations.map { .controlPlane($0, wave: wave.number) }
    }

    fileprivate func availabilityViolations(without leaving: [Int]) -> [PlanViolation.ControlPlaneViolation] {
        if leaving.contains(where: { waives(.controlPlaneQuorum, node: node($0).name) }) { return [] }
        return [majorityViolation(leaving), outageViolation(leaving)].compactMap(\.self)
    }

    private func majorityViolation(_ leaving: [Int]) -> PlanViolation.ControlPlaneViolation? {
        let plane = verifier.controlPlane
        let (store, outside) = (verifier.cluster.datastore, verifier.externalControlPlane.members)
        let events = plane.eventMembers
        return majorityViolation(leaving, store: store, members: plane.members, voters: plane.voters, outside: outside)
            ?? majorityViolation(leaving, store: Cluster.eventsEtcd, members: events, voters: events.count)
    }

    /// Checks that etcd keeps its quorum while the `leaving` nodes are down. A node that is already down may always be
    /// drained.
    ///
    /// An etcd with one or two members cannot keep its quorum during maintenance. Its members may still be drained, one
    /// at a time.
    ///
    /// - Parameter outside: The number of voting members on machines without a Node object.
    private func majorityViolation(
        _ leaving: [Int],
        store: String,
        members: [String: ControlPlane.ComponentHealth],
        voters: Int,
        outside: Int = 0
    ) -> PlanViolation.ControlPlaneViolation? {
        let count = members.count + outside
        guard count >= 3, leaving.contains(where: { members[node($0).name] != nil && node($0).ready }) else {
            return nil
        }
        let remaining = inService(in: members, without: leaving)
        let (present, majority) = (remaining.count + outside, (voters + outside) / 2 + 1)
        guard present < majority else { return nil }
        let unavailable = Set(members.keys).subtracting(remaining).subtracting(leaving.map { node($0).name })
        return .quorum(of: store, ready: present, needed: majority, members: count, unavailable: unavailable.sorted())
    }

    /// Checks that etcd keeps its quorum without `machine`, which has no Node object. Members on cordoned nodes still
    /// vote, so they count. The run asks all members again before it maintains the machine.
    func majorityViolation(without machine: NonNodeControlPlaneMachine) -> PlanViolation.ControlPlaneViolation? {
        let (members, external) = (verifier.controlPlane.members, verifier.externalControlPlane)
        let count = members.count + external.members
        guard count >= 3, external.isMember(machine), !waives(.controlPlaneQuorum, node: machine.name) else {
            return nil
        }
        let unavailable = members.filter { $0.value != .healthy || verifier.cluster.node($0.key)?.ready == false }.keys
        let (present, majority) = (count - unavailable.count - 1, count / 2 + 1)
        guard present < majority else { return nil }
        let store = verifier.cluster.datastore
        return .quorum(of: store, ready: present, needed: majority, members: count, unavailable: unavailable.sorted())
    }

    /// Checks that at least one API server stays available while the `leaving` nodes are down. A cluster with only one
    /// API server is exempt.
    private func outageViolation(_ leaving: [Int]) -> PlanViolation.ControlPlaneViolation? {
        let servers = verifier.controlPlane.servers
        guard servers.count > 1, verifier.externalControlPlane.servers == 0,
            let last = leaving.first(where: { servesAPI($0) && node($0).ready })
        else {
            return nil
        }
        return inService(in: servers, without: leaving).isEmpty ? .noServer(besides: node(last).name) : nil
    }

    /// Returns the nodes whose control-plane members stay healthy without the `leaving` nodes. A member on an unknown
    /// node counts if its pod is healthy.
    private func inService(in nodes: [String: ControlPlane.ComponentHealth], without leaving: [Int]) -> [String] {
        nodes.keys.filter { name in
            guard nodes[name] == .healthy else { return false }
            guard let index = verifier.nodeIndices[name] else { return true }
            return !leaving.contains(index) && node(index).ready && !isTakenOutByOthers(node(index))
        }
    }

    /// Whether this control-plane wave comes too late: an earlier wave has already upgraded a worker to the same minor
    /// version.
    private func followsWorkers(_ wave: Wave) -> Bool {
        guard let version = version(of: wave) else { return false }
        return maintained.contains { name in
            guard let index = verifier.nodeIndices[name], !isControlPlane(index) else { return false }
            guard let reached = kubeletVersions[index] else { return false }
            return !version.hasLaterMinor(than: reached)
        }
    }

    /// Checks that the leader is drained after the other API server nodes. The leader is the node with the active
    /// controller manager or scheduler. `remaining` has the nodes of later waves.
    func leaderViolations(_ wave: Wave, remaining: Set<String>) -> [PlanViolation] {
        guard let leader = verifier.leader(of: wave) else { return [] }
        let waiting = remaining.subtracting(wave.nodes).sorted().first { name in
            guard verifier.isFollower(name), let index = verifier.nodeIndices[name] else { return false }
            guard let version = version(of: wave), let kubelet = kubeletVersions[index],
                let server = serverVersionOfNode[index]
            else {
                return true
            }
            return kubelet < version || server < version
        }
        return waiting.map { [.controlPlane(.leaderFirst(leader, before: $0), wave: wave.number)] } ?? []
    }

    func servesAPI(_ node: Int) -> Bool { verifier.controlPlane.servers[self.node(node).name] != nil }

    func isControlPlane(_ node: Int) -> Bool { verifier.controlPlane.contains(self.node(node).name) }
}

extension PlanVerifier {
    /// Explains why the control plane would lose its quorum if `nodes` went down now. Nil if it would keep the quorum,
    /// or if the nodes are already down.
    package func quorumViolation(without nodes: [String], at moment: Instant) -> String? {
        let replay = WaveReplay(of: self, at: moment)
        let leaving = nodes.compactMap { nodeIndices[$0] }.filter(replay.isControlPlane)
        return replay.availabilityViolations(without: leaving).first.map { "\($0)" }
    }

    /// The wave's API server node that runs the leading controller manager or scheduler, if any. Such a node should be
    /// drained last, so that the leader changes only once.
    func leader(of wave: Wave) -> String? {
        wave.nodes.first { cluster.leaders.contains($0) && controlPlane.servers[$0] != nil }
    }

    func mayGoBesideWorkers(_ name: String) -> Bool {
        request.purpose == .maintenance && policy.controlPlaneBesideWorkers.contains(name)
            && controlPlane.isHighlyAvailable
    }

    func isFollower(_ name: String) -> Bool { !cluster.leaders.contains(name) && controlPlane.servers[name] != nil }
}
