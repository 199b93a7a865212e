package import ClusterModel

extension PlanVerifier.WaveReplay {
    /// Control-plane nodes leave alone, in an upgrade before all workers, and never so that etcd loses its majority or
    /// nobody serves the API.
    func controlPlaneViolations(_ wave: Wave) -> [PlanViolation] {
        let members = members(of: wave)
        let leaving = members.filter(isControlPlane)
        guard let first = leaving.first.map({ node($0).name }) else { return [] }
        var violations: [PlanViolation.ControlPlaneViolation] = []
        if leaving.count > 1 { violations.append(.several(leaving.map { node($0).name })) }
        if leaving.count < members.count { violations.append(.withWorkers(first)) }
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
        return majorityViolation(leaving, of: plane.members, voters: plane.voters)
            ?? majorityViolation(leaving, of: plane.eventMembers, voters: plane.eventMembers.count)
    }

    /// A machine that is down already takes nothing from the majority when it leaves.
    ///
    /// With one or two members any loss loses the majority; they may still go one at a time.
    private func majorityViolation(
        _ leaving: [Int],
        of members: [String: ControlPlane.Health],
        voters: Int
    ) -> PlanViolation.ControlPlaneViolation? {
        guard members.count >= 3, leaving.contains(where: { members[node($0).name] != nil && node($0).ready }) else {
            return nil
        }
        let present = inServiceCount(in: members, without: leaving)
        let majority = voters / 2 + 1
        return present < majority ? .quorum(ready: present, needed: majority, members: members.count) : nil
    }

    /// A single API server may go; two may not both be out.
    private func outageViolation(_ leaving: [Int]) -> PlanViolation.ControlPlaneViolation? {
        let servers = verifier.controlPlane.servers
        guard servers.count > 1, let last = leaving.first(where: { servesAPI($0) && node($0).ready }) else {
            return nil
        }
        return inServiceCount(in: servers, without: leaving) == 0 ? .noServer(besides: node(last).name) : nil
    }

    /// How many of these nodes are in service while others leave; one that the picture lacks is as its pod is.
    private func inServiceCount(in nodes: [String: ControlPlane.Health], without leaving: [Int]) -> Int {
        nodes.count { name, health in
            guard health == .healthy else { return false }
            guard let index = verifier.nodeIndices[name] else { return true }
            return !leaving.contains(index) && node(index).ready && !isTakenOutByOthers(node(index))
        }
    }

    /// A worker has been brought to the minor that this wave brings control-plane nodes to.
    private func followsWorkers(_ wave: Wave) -> Bool {
        guard let version = version(of: wave) else { return false }
        return maintained.contains { name in
            guard let index = verifier.nodeIndices[name], !isControlPlane(index) else { return false }
            guard let reached = versions[index] else { return false }
            return !version.hasLaterMinor(than: reached)
        }
    }

    /// On the live cluster: a leader leaves after the other servers that are still to be brought there.
    func leaderViolations(_ wave: Wave, remaining: Set<String>) -> [PlanViolation] {
        guard let leader = verifier.leader(of: wave) else { return [] }
        let waiting = remaining.subtracting(wave.nodes).sorted().first { name in
            guard verifier.isFollower(name), let index = verifier.nodeIndices[name] else { return false }
            guard let version = version(of: wave), let kubelet = versions[index], let server = servers[index] else {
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
    /// What the control plane lacks if these nodes go down now; nil where enough is left without them, and where they are
    /// down already.
    ///
    /// - Parameter moment: when waivers must hold.
    package func quorumViolation(without nodes: [String], at moment: Instant) -> String? {
        let replay = WaveReplay(of: self, at: moment)
        let leaving = nodes.compactMap { nodeIndices[$0] }.filter(replay.isControlPlane)
        return replay.availabilityViolations(without: leaving).first.map { "\($0)" }
    }

    /// The leaders of the control plane hand their leases over once if they leave last.
    func leader(of wave: Wave) -> String? {
        wave.nodes.first { cluster.leaders.contains($0) && controlPlane.servers[$0] != nil }
    }

    func isFollower(_ name: String) -> Bool { !cluster.leaders.contains(name) && controlPlane.servers[name] != nil }
}
