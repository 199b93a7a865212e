import PlanModel

extension WaveSearchState {
    /// Completes the current wave in the simulation: the evicted pods move to their target nodes, and the drained nodes
    /// come back empty.
    mutating func completeWave(isControlPlane: Bool, isCanary: Bool = false) -> DraftWave {
        placeWaitingPods()
        var moves = wave.notRecreated.map { DraftWave.Move(pod: $0, from: nodeOfPod[$0], to: nodeOfPod[$0]) }
        moves.reserveCapacity(moves.count + wave.pods.count)
        var waiting: [Int] = []
        var receivingNodes: [Int] = []
        for pod in wave.notRecreated { nodeOfPod[pod] = -1 }
        for node in wave.nodes {
            podsOnNode[node] = []
            limitUsage[node] = []
        }
        for pod in wave.pods {
            let node = target[pod]
            if node < 0 { continue }
            moves.append(DraftWave.Move(pod: pod, from: nodeOfPod[pod], to: node))
            if phase[node] == .out {
                relations.countWaitingPod(pod, on: node, by: -1)
                waiting.append(pod)
            } else if !incomingPods[node].isEmpty {
                podsOnNode[node].reserveCapacity(podsOnNode[node].count + incomingPods[node].count)
                incomingPods[node] = []
                receivingNodes.append(node)
            }
            target[pod] = -1
            nodeOfPod[pod] = node
            podsOnNode[node].append(pod)
        }
        for node in receivingNodes {
            limitUsage[node] = phase[node] == .pending ? countLimitUsage(podsOnNode[node]) : []
        }
        for node in wave.nodes { returnNode(node) }
        for pod in waiting {
            free.subtract(indexed.requests, pod, from: nodeOfPod[pod])
            relations.countPod(pod, on: nodeOfPod[pod], by: 1)
        }
        for node in wave.nodes { updateCapacityIndex(node) }
        return makeDraftWave(moves, isControlPlane: isControlPlane, isCanary: isCanary)
    }

    /// Simulates a planned wave again, with exactly the same pod moves. Other moves could break the later waves.
    ///
    /// - Parameter inspect: Called while the wave's nodes are out of service.
    mutating func replay(_ draft: DraftWave, _ inspect: (inout WaveSearchState) -> Void = { _ in }) {
        begin(replaying: draft)
        inspect(&self)
        _ = completeWave(isControlPlane: draft.isControlPlane, isCanary: draft.isCanary)
    }

    /// Starts a planned wave again, and gives its pods their planned target nodes.
    mutating func begin(replaying draft: DraftWave) {
        begin(waveOf: draft.nodes, rounds: draft.rounds)
        for move in draft.moves where indexed.evictionResult[move.pod] != .notRecreated {
            assign(move.to, pod: move.pod)
        }
    }

    private mutating func returnNode(_ node: Int) {
        phase[node] = task.returnsNodes ? .settled : .gone
        if task.returnsNodes { stuck.returnedNodes.append(node) }
        for column in 0..<free.width {
            free[node, column] = indexed.capacity[node, column] - indexed.nodeBoundLoad[node, column]
        }
        for pod in indexed.initial.terminatingPods[node] where nodeOfPod[pod] == node {
            relations.removeTerminated(pod, on: node)
            nodeOfPod[pod] = -1
        }
        if task.returnsNodes { relations.countNode(node, remaining: indexed.initial.nodeBoundPods[node], by: 1) }
    }

    private mutating func makeDraftWave(_ moves: [DraftWave.Move], isControlPlane: Bool, isCanary: Bool) -> DraftWave {
        let spending = wave.touchedLimits.sorted().map { (limit: $0, evictions: evictionsByLimit[$0]) }
        for limit in wave.touchedLimits { evictionsByLimit[limit] = 0 }
        for group in unavailableNodesByGroup.indices { unavailableNodesByGroup[group] = 0 }
        let draft = DraftWave(
            nodes: wave.nodes.sorted(),
            rounds: wave.rounds,
            moves: moves.sorted { ($0.from, $0.pod) < ($1.from, $1.pod) },
            evictionsByLimit: spending,
            waitingPodCount: moves.count { $0.from == $0.to && indexed.evictionResult[$0.pod] != .notRecreated },
            isControlPlane: isControlPlane,
            isCanary: isCanary,
            primaryNodeCount: task.primaryNodes.isEmpty ? 0 : wave.nodes.count(where: task.primaryNodes.contains),
            extraRounds: max(0, wave.rounds - (wave.nodes.map { initialRounds[$0] }.max() ?? 1))
        )
        wave = WaveBeingBuilt()
        return draft
    }

    /// Cancels the wave that is being built, and puts every evicted pod back on its node in the simulation.
    mutating func cancelWave() {
        for pod in wave.pods { unassign(pod) }
        for node in wave.nodes { putBack(node) }
        for limit in wave.touchedLimits { evictionsByLimit[limit] = 0 }
        for group in unavailableNodesByGroup.indices { unavailableNodesByGroup[group] = 0 }
        wave = WaveBeingBuilt()
    }
}
