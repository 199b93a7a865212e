import ClusterModel
package import Planning

/// The eager pace: nodes of waves to come start beside those that are out, each as soon as it may.
///
/// A node that starts so joins the present wave, which ends once all that joined it are back.
extension RunStateMachine {
    static let shortestPause: Duration = .seconds(2)
    private static let longestPause: Duration = .seconds(30)
    /// Holds and waivers end by the clock, whatever else happens.
    private static let longestIdleness: Duration = .seconds(60)
    /// How many nodes are named in one go.
    private static let atOnce = 100

    mutating func invitations(beside wave: Wave, _ view: LiveCluster) -> [RunEffect] {
        guard outline.pace == .eager, !wave.isCanary, hasPlaces(view), !inFlight.contains(where: \.isInvitation) else {
            return []
        }
        let coming = wavesToJoin(wave)
        guard let next = coming.first, now >= idleUntil else { return [] }
        let due = max(invitationDue, proofRest)
        if now < due { return [.wake(at: due)] }
        let guests: [String]
        (guests, budgetHolds) = line(coming, view)
        if guests.isEmpty || isShortForLong(view) {
            (idleUntil, invitationDue) = (now + Self.longestIdleness, now + Self.shortestPause)
            return []
        }
        guard let opening = opening(for: outline.expected.service + outline.expected.round) else { return [] }
        if opening > now { return [.wake(at: opening)] }
        return awaitGates(before: next) ?? [.invite(nodes: guests, wave: next.number)]
    }

    /// A node has recovered once each workload that it had carried has been whole again, whatever the rest of its wave
    /// does.
    mutating func recoveries(in wave: Wave, _ view: LiveCluster) -> [RunEffect] {
        let back = wave.nodes.filter { nodes[$0]?.phase == .returned }
        if outline.pace != .eager || back.isEmpty { return [] }
        if now < recoveryDue { return [.wake(at: recoveryDue)] }
        recoveryDue = now + .milliseconds(250)
        for node in back {
            let carried = carried[node] ?? Set(baseline.keys)
            self.carried[node] = carried.filter {
                shortfall(of: $0, in: view, nodesAreOut: !outline.returnsNodes) != nil
            }
        }
        return back.filter { carried[$0]?.isEmpty == true }.map { .record(.recovered(node: $0)) }
    }

    /// Whether the limit lets another node out.
    private mutating func hasPlaces(_ view: LiveCluster) -> Bool {
        guard let maxOut = outline.maxOut else { return true }
        let ahead = outline.drainAhead.map { MaintenancePolicy.limit($0, of: view.nodes.count) } ?? 0
        return count().out < MaintenancePolicy.limit(maxOut, of: view.nodes.count) + ahead
    }

    /// How many more nodes may be serviced now: those that were drained ahead wait for others to return.
    func placesForService(_ view: LiveCluster) -> Int {
        guard outline.drainAhead != nil, let maxOut = outline.maxOut else { return .max }
        // One that failed is not worked on, and may stay out for days.
        let serviced = nodes.count { name, progress in
            progress.isCordoned && ![.admitted, .draining, .failed].contains(progress.phase)
                && (!progress.awaitsService || isPerforming(on: name))
        }
        return max(0, MaintenancePolicy.limit(maxOut, of: view.nodes.count) - serviced)
    }

    func isPerforming(on node: String) -> Bool {
        inFlight.effects(on: node).contains { if case .perform = $0 { true } else { false } }
    }

    /// The waves to come that may run beside the present one; where gates stand before waves, only the next.
    private func wavesToJoin(_ wave: Wave) -> ArraySlice<Wave> {
        let last = outline.lastWave ?? .max
        let coming = outline.waves.dropFirst(waveIndex + 1).prefix {
            !$0.isCanary && $0.version == wave.version && $0.number <= last
        }
        return outline.gates.waves.isEmpty ? coming : coming.prefix(1)
    }

    /// Nodes that might start in place of the present wave, which cannot, in the plan's order; none where the order matters.
    package func substitutes(for wave: Wave) -> [String] {
        guard outline.pace == .eager, stopping == nil, !wave.isCanary, !hasBegun(wave), !outline.haltsOnDrift,
            outline.gates.waves.isEmpty, outline.lastWave == nil, !raisesControlPlane(wave), let view
        else { return [] }
        return waves(like: wave).flatMap(\.nodes).filter { nodes[$0]?.phase == .waiting && mayBeInvited($0, view) }
    }

    /// The waves that are still to come, with these nodes before all others.
    package func waves(beginningWith first: [String]) -> [PlannedWave] {
        guard let wave else { return [] }
        let like = waves(like: wave)
        let others = like.compactMap { wave in
            var wave = wave
            wave.nodes.removeAll(where: first.contains)
            return wave.nodes.isEmpty ? nil : PlannedWave(wave)
        }
        let version = wave.version.map { "\($0)" }
        let rest = outline.waves.dropFirst(waveIndex + like.count).map(PlannedWave.init)
        return [PlannedWave(rounds: wave.rounds, nodes: first, version: version)] + others + rest
    }

    /// The present wave and those behind it that bring their nodes to the same version.
    private func waves(like wave: Wave) -> ArraySlice<Wave> {
        outline.waves.dropFirst(waveIndex).prefix { !$0.isCanary && $0.version == wave.version }
    }

    /// In the plan's order, but first the machines that have been slow before, the slowest of all at the head: whoever starts
    /// them late waits for them.
    ///
    /// - Returns: also what keeps the others, as far as they were looked at.
    private func line(
        _ waves: ArraySlice<Wave>,
        _ view: LiveCluster
    ) -> (nodes: [String], holds: [String: BudgetPrecheck.BlockingDisruptionLimit]) {
        let slow = outline.expected.slowNodes
        var glance = outline.waivers.isEmpty ? glance(at: view) : nil
        var holds = budgetHolds
        func isHeld(_ node: String) -> Bool {
            if let hold = holds[node], glance?.lasts(hold) == true { return true }
            holds[node] = glance?.hold(on: node)
            return holds[node] != nil
        }
        var line: [String] = []
        func call(_ candidates: some Sequence<String>) {
            for node in candidates {
                if line.count == Self.atOnce { return }
                if nodes[node]?.phase == .waiting, !isHeld(node), mayBeInvited(node, view) { line.append(node) }
            }
        }
        let coming = waves.lazy.flatMap(\.nodes)
        if !slow.isEmpty {
            call(coming.filter { slow[$0] != nil }.sorted { slow[$1, default: .zero] < slow[$0, default: .zero] })
        }
        call(coming.filter { slow[$0] == nil })
        return (line, holds)
    }

    /// Forgets what kept nodes from starting, where that may have changed with more than the room of budgets.
    mutating func reviewHolds(after change: ClusterChange) {
        if budgetHolds.isEmpty { return }
        switch change {
        case .pod(let pod):
            if let node = pod.node { budgetHolds[node] = nil }
        case .podGone(let id, _):
            if let node = view?.pod(id)?.node { budgetHolds[node] = nil }
        case .budget(var budget):
            let known = view?.budget(budget.id)
            budget.status = known?.status
            if budget != known { budgetHolds = [:] }
        case .budgetGone: budgetHolds = [:]
        default: break
        }
    }

    private func glance(at view: LiveCluster) -> BudgetPrecheck {
        let draining = nodes.filter { [.admitted, .draining].contains($0.value.phase) }.map(\.key)
        return BudgetPrecheck(view, defaultBudget: outline.defaultBudget, before: baseline, draining: draining)
    }

    /// What is gone, or at its version already, is dealt with when its wave comes.
    private func mayBeInvited(_ node: String, _ view: LiveCluster) -> Bool {
        guard let seen = view.node(node), !isHeldByOthers(node, view) else { return false }
        return wantedVersion.map { !view.isExactly(at: $0, seen) } ?? true
    }

    /// A workload has missed pods for longer than a wave may take to recover: until it is whole, nobody else starts.
    private mutating func isShortForLong(_ view: LiveCluster) -> Bool {
        let missing = shortfalls(in: view, nodesAreOut: true).map(\.workload)
        missedSince = missing.reduce(into: [:]) { since, workload in since[workload] = missedSince[workload] ?? now }
        return missedSince.values.contains { now > gaps.end(of: outline.deadlines.recover, since: $0) }
    }

    /// What is asked in vain is asked less and less often, until something happens.
    mutating func postponeInvitations() {
        inFlight.remove(where: \.isInvitation)
        invitationDue = now + invitationPause
        invitationPause = min(invitationPause * 2, Self.longestPause)
    }

    /// A node is empty or back: there may be room at once.
    mutating func hastenInvitations() {
        invitationDue = Instant(milliseconds: 0)
        invitationPause = Self.shortestPause
    }

    /// A pod has become healthy: its budget may let others go.
    mutating func reconsiderInvitations() { invitationDue = min(invitationDue, now + Self.shortestPause) }

    /// A run that was told to stop meanwhile lets the node wait for another proof.
    mutating func join(_ node: String, _ healthy: [WorkloadHealth], at instant: Instant) {
        guard outline.waves.indices.contains(waveIndex) else { return }
        rest()
        if !outline.waves[waveIndex].nodes.contains(node) { move(node) }
        guard stopping == nil, nodes[node]?.phase == .waiting else { return }
        nodes[node]?.enter(.admitted, at: instant)
        for health in healthy {
            baseline[health.workload] = max(baseline[health.workload, default: 0], health.healthy)
            if let waiting = health.waiting { waitingForNode[health.workload, default: 0] += waiting }
        }
        hastenInvitations()
    }

    /// From its own wave to the present one.
    private mutating func move(_ node: String) {
        let later = outline.waves.indices.dropFirst(waveIndex + 1)
        guard let index = later.first(where: { outline.waves[$0].nodes.contains(node) }) else { return }
        outline.waves[index].nodes.removeAll { $0 == node }
        if outline.waves[index].nodes.isEmpty { outline.waves.remove(at: index) }
        outline.waves[waveIndex].nodes.append(node)
    }
}

extension ExpectedDurations {
    /// Those that took half as long again as most, by their own history.
    fileprivate var slowNodes: [String: Duration] {
        let times = serviceByNode.values.sorted()
        if times.isEmpty { return [:] }
        let usual = times[times.count / 2]
        return serviceByNode.filter { $0.value * 2 > usual * 3 }
    }
}

extension RunEffect {
    fileprivate var isInvitation: Bool { if case .invite = self { true } else { false } }
}
