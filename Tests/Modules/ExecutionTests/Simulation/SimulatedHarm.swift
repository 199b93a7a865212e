import BackendAPI
import ClusterModel
import Execution
import NodeAPI
import Rollout
import Simulation
import Synchronization

/// What a bad step does to the nodes that get it. The rules compare a run with this truth.
struct SimulatedHarm {
    enum Fault: CaseIterable {
        case nodeNotReady, daemonPodCrashes, podsCrash, singlePodCrashes, podsRestart
        case probePodDoesNotStart, probePodUnreachable, podsUnreachable
        case serviceLost, machineNotRecorded, userProbeFails, balancerServerDown

        /// False if a run may have to uncordon the node to see the fault. That includes a user's probe, because it is
        /// excused while a workload is down for a planned move.
        var showsWhileCordoned: Bool {
            [.nodeNotReady, .daemonPodCrashes, .probePodDoesNotStart, .probePodUnreachable, .serviceLost].contains(self)
        }

        /// A machine without a record cannot be compared afterwards, so it must not get the step.
        var nodesToReach: Int { self == .machineNotRecorded ? 0 : 1 }
    }

    enum Restart {
        /// One pod of `web` crashes on a node without maintenance, and is Ready again after two seconds.
        case onUntouchedNode, readyAgain
        /// The pods on harmed nodes restart every few seconds, so quickly that they are always seen Ready.
        case onHarmedNodes
    }

    /// What happens to a workload on all nodes alike.
    enum WorkloadTrouble: CaseIterable {
        case allPodsCrash, newPodsCrash, daemonPodsCrash, singlePodCrashes, podsUnreachable
    }

    /// Has a pod on each node.
    static let web = WorkloadID(kind: "Deployment", namespace: "shop", name: "app-web")
    /// Has one pod.
    static let single = WorkloadID(kind: "Deployment", namespace: "shop", name: "app-single")
    static let daemon = WorkloadID(kind: "DaemonSet", namespace: "shop", name: "agent")

    /// Nil if the step does no harm.
    var fault: Fault?
    var undoHeals = false
    /// True if the step does nothing to a drained node.
    var needsRunningPods = false
    /// True while the fault has not begun, although nodes may have the step.
    var isDelayed = false
    fileprivate(set) var trouble: WorkloadTrouble?
    /// The UIDs of the pods that are older than the trouble.
    fileprivate var earlierPods: Set<String> = []
    /// The nodes on which the step has ever run.
    fileprivate(set) var nodesWithStep: Set<String> = []
    fileprivate(set) var harmedNodes: Set<String> = []
    fileprivate(set) var repairs = 0
    /// The restart count of each pod, by UID.
    fileprivate var restarts: [String: Int] = [:]
    /// The UID of the pod that is down for one restart.
    fileprivate var restartingPod: String?

    func has(_ fault: Fault, on node: String) -> Bool { self.fault == fault && harmedNodes.contains(node) }

    /// Returns the pod as its kubelet reports it.
    func reported(_ pod: Pod) -> Pod {
        var pod = pod
        if let count = restarts[pod.uid] { pod.restarts = count }
        if pod.uid == restartingPod { (pod.ready, pod.lastExitReason) = (false, "Error") }
        let isHarmed = pod.node.map(harmedNodes.contains) == true && crashingWorkload != nil
        if isHarmed && pod.workload == crashingWorkload || pod.node != nil && crashesByItself(pod) {
            (pod.ready, pod.startProblem) = (false, PodStartProblem(code: PodStartProblem.crashLoop))
        }
        return pod
    }

    private func crashesByItself(_ pod: Pod) -> Bool {
        switch trouble {
        case .allPodsCrash: pod.workload == Self.web
        case .newPodsCrash: pod.workload == Self.web && !earlierPods.contains(pod.uid)
        case .daemonPodsCrash: pod.workload == Self.daemon
        case .singlePodCrashes: pod.workload == Self.single
        case .podsUnreachable, nil: false
        }
    }

    private var crashingWorkload: WorkloadID? {
        switch fault {
        case .daemonPodCrashes: Self.daemon
        case .podsCrash: Self.web
        case .singlePodCrashes: Self.single
        default: nil
        }
    }
}

extension SimulatedWorld {
    /// The cluster as the API server reports it.
    var snapshot: Cluster {
        var snapshot = cluster.snapshot
        for pod in snapshot.pods where harm.reported(pod) != pod { snapshot.apply(.pod(harm.reported(pod))) }
        return snapshot
    }

    /// The harmed nodes to which the scheduler sends pods.
    var harmedNodesInService: [String] { harm.harmedNodes.filter(takesPods).sorted() }

    mutating func noteStep(on node: String) {
        if harm.needsRunningPods, !cluster.snapshot.pods.contains(where: { $0.node == node && $0.isEvictable }) {
            return
        }
        harm.nodesWithStep.insert(node)
        if !harm.isDelayed { beginHarm(on: node) }
    }

    /// - Parameter trouble: nil to end it.
    mutating func setTrouble(_ trouble: SimulatedHarm.WorkloadTrouble?) {
        (harm.trouble, harm.earlierPods) = (trouble, Set(cluster.snapshot.pods.map(\.uid)))
        publishPods { _ in true }
    }

    mutating func beginDelayedHarm() {
        guard harm.isDelayed else { return }
        harm.isDelayed = false
        for node in harm.nodesWithStep.sorted() { beginHarm(on: node) }
    }

    /// Repairs the harmed nodes by hand. The step stays as bad as it was.
    mutating func repair() {
        harm.repairs += 1
        for node in harm.harmedNodes.sorted() { heal(node) }
    }

    mutating func heal(_ node: String) {
        guard harm.harmedNodes.remove(node) != nil else { return }
        if harm.fault == .nodeNotReady, let index = cluster.input.node(node) { schedule(.found(node: index)) }
        publishPods { $0.node == node }
    }

    mutating func play(_ restart: SimulatedHarm.Restart) {
        switch restart {
        case .onUntouchedNode:
            let candidates = cluster.snapshot.pods.filter { pod in
                guard pod.workload == SimulatedHarm.web, pod.isHealthy, let node = pod.node else { return false }
                return takesPods(node) && !harm.nodesWithStep.contains(node)
            }
            guard let uid = candidates.last?.uid else { return }
            (harm.restartingPod, harm.restarts[uid]) = (uid, 1)
            publishPods { $0.uid == uid }
            schedule(.restart(.readyAgain), after: .seconds(2))
        case .readyAgain:
            let uid = harm.restartingPod
            harm.restartingPod = nil
            publishPods { $0.uid == uid }
        case .onHarmedNodes:
            let harmed = harm.harmedNodes
            if harmed.isEmpty { return }
            func restarts(_ pod: Pod) -> Bool { !pod.isDaemon && pod.node.map(harmed.contains) == true }
            for pod in cluster.snapshot.pods where restarts(pod) { harm.restarts[pod.uid, default: 0] += 1 }
            publishPods(where: restarts)
            schedule(.restart(.onHarmedNodes), after: .seconds(5))
        }
    }

    fileprivate func takesPods(_ node: String) -> Bool { nodes[node].map { $0.ready && !$0.unschedulable } ?? false }

    private mutating func beginHarm(on node: String) {
        guard let fault = harm.fault else { return }
        if fault == .podsRestart, harm.harmedNodes.isEmpty { schedule(.restart(.onHarmedNodes), after: .seconds(5)) }
        if fault == .nodeNotReady, let index = cluster.input.node(node) { cluster.takeMachineDown(index) }
        harm.harmedNodes.insert(node)
        publishPods { $0.node == node }
    }

    private mutating func publishPods(where isChanged: (Pod) -> Bool) {
        watch()
        publish(cluster.snapshot.pods.filter(isChanged).map { .pod($0) })
    }
}

extension RunSimulation {
    /// Lets the run see the harm through probe pods, machines, the user's probes and the load balancer.
    ///
    /// - Parameters:
    ///   - hasBrokenProbe: adds a probe that fails from before the run.
    ///   - probesSinglePod: adds a probe that fails while the pod of `single` moves.
    mutating func observeHarm(checksConnections: Bool, hasBrokenProbe: Bool, probesSinglePod: Bool) {
        let shared = shared
        @Sendable func has(_ fault: SimulatedHarm.Fault, on node: String) -> Bool {
            shared.state.withLock { $0.harm.has(fault, on: node) }
        }
        var services = ServiceTargets()
        services.add(selector: ["app": SimulatedHarm.web.name], ports: ["8080"], in: "shop")
        let network = FakeNetwork(
            services: services,
            pods: { node in shared.state.withLock { $0.cluster.snapshot.pods.filter { $0.node == node } } },
            connectToApp: { uids, _ in
                if shared.state.withLock({ $0.harm.trouble }) == .podsUnreachable { return .lost }
                let pods = shared.state.withLock { $0.cluster.snapshot.pods }.filter { uids.contains($0.uid) }
                return pods.compactMap(\.node).contains { has(.podsUnreachable, on: $0) } ? .lost : .open
            },
            fault: { has(.probePodUnreachable, on: $0) ? .incoming : nil },
            startsPods: { node in
                !has(.probePodDoesNotStart, on: node) && shared.state.withLock { $0.nodes[node]?.ready == true }
            }
        )
        (probePods, connectionChecks) = (network, checksConnections ? network.checks : .unsupported)
        inspector = FakeInspector(canRecord: state.harm.fault != .machineNotRecorded) {
            has(.serviceLost, on: $0) ? "service/chrony\trunning" : nil
        }
        let probes = FakeObserver(kind: .probe, shared: shared) { world in
            var works: [ServiceObservation: Bool] = [:]
            works[.probe("http", of: SimulatedHarm.web)] =
                (world.harm.fault != .userProbeFails || world.harm.harmedNodes.isEmpty)
                && world.harm.trouble != .allPodsCrash
            if hasBrokenProbe { works[.probe("admin", of: SimulatedHarm.web)] = false }
            if probesSinglePod {
                works[.probe("tcp", of: SimulatedHarm.single)] =
                    world.watcher.healthy.values.contains(SimulatedHarm.single)
            }
            return works
        }
        let balancer = FakeObserver(kind: .balancerServer, shared: shared) { world in
            world.nodes.keys.reduce(into: [:]) { works, node in
                works[.server(on: node)] = world.takesPods(node) && !world.harm.has(.balancerServerDown, on: node)
            }
        }
        observers = [probes, balancer]
    }
}

private struct FakeObserver: ServiceObserver {
    let kind: ServiceObservation.Kind
    let shared: CrashableBackend.SharedSimulationState
    let works: @Sendable (SimulatedWorld) -> [ServiceObservation: Bool]

    func observe() -> [ServiceObservation: ServiceObservation.Answer] {
        shared.state.withLock { works($0) }.mapValues { $0 ? .works : .fails("no answer") }
    }
}

extension ServiceObservation {
    fileprivate static func probe(_ name: String, of workload: WorkloadID) -> ServiceObservation {
        let service = "\(workload.namespace)/\(workload.name)"
        return ServiceObservation(.probe, name: "\(service) \(name)", source: "a", service: service)
    }

    fileprivate static func server(on node: String) -> ServiceObservation {
        ServiceObservation(.balancerServer, name: "web/\(node)", source: "balancer", service: "web", node: node)
    }
}
