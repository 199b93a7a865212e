import ClusterModel
import PlanModel
import Simulation

/// Simulates the drain strategy of another tool on the same cluster with the same timings. Refused evictions are
/// retried.
struct OtherToolStrategy: Sendable {
    var name: String
    /// The number of nodes out at once. Nil to use the limit of the run.
    var maxOut: Int?
    /// True if nodes drain in groups. Maintenance starts when the whole group is empty, and the next group waits for
    /// this one.
    var isGrouped = false
    /// True if nodes drain in random order, false if by name.
    var isShuffled = false

    static let all = [
        OtherToolStrategy(name: "one by one (kubectl drain in a loop)", maxOut: 1),
        OtherToolStrategy(name: "in groups (Kubespray)", isGrouped: true),
        OtherToolStrategy(name: "rolling, with a lock (kured)", isShuffled: true),
    ]

    /// A run that takes longer counts as stuck.
    private static let timeout: Duration = .seconds(3 * 86_400)

    /// - Returns: the cluster afterwards, and whether all nodes finished their maintenance.
    func simulate(_ plan: Plan, limit: Int, on fleet: SimulatedCluster) -> (SimulatedCluster, isDone: Bool) {
        var run = OtherToolRun(fleet, waiting: order(plan, fleet), maxOut: maxOut ?? limit, isGrouped: isGrouped)
        run.advance()
        while !run.isDone, let event = run.fleet.performNextEvent() {
            if run.fleet.now.since(SimulatedCluster.start) > Self.timeout { break }
            run.handle(event)
            run.advance()
        }
        return (run.fleet, run.isDone)
    }

    /// Returns the nodes in drain order, control plane nodes first.
    private func order(_ plan: Plan, _ fleet: SimulatedCluster) -> [Int] {
        let planned = Set(plan.nodes.compactMap(fleet.input.node))
        let nodes = (isShuffled ? fleet.times.shuffledNodes : Array(fleet.podsOnNode.indices)).filter(planned.contains)
        return nodes.filter { fleet.input.isControlPlane[$0] } + nodes.filter { !fleet.input.isControlPlane[$0] }
    }
}

private struct OtherToolRun {
    var fleet: SimulatedCluster
    var waiting: [Int]
    let maxOut: Int
    let isGrouped: Bool
    private var draining: Set<Int> = []
    private var inMaintenance: Set<Int> = []

    /// Seconds to wait before a refused eviction is retried, as in `kubectl drain`.
    private static let retryDelay = 5.0

    init(_ fleet: SimulatedCluster, waiting: [Int], maxOut: Int, isGrouped: Bool) {
        self.fleet = fleet
        self.waiting = waiting
        self.maxOut = maxOut
        self.isGrouped = isGrouped
    }

    var isDone: Bool { waiting.isEmpty && draining.isEmpty && inMaintenance.isEmpty }

    mutating func handle(_ event: SimulatedCluster.Event) {
        switch event {
        case .maintenanceDone(let node):
            inMaintenance.remove(node)
            fleet.uncordon(node)
        case .evictionRetry(let pod): requestEviction(for: pod)
        case .gone, .ready, .machineFails, .deleted, .abandoned: break
        }
    }

    mutating func advance() {
        startMaintenance()
        drain()
        // Nodes without pods are drained at once.
        startMaintenance()
    }

    private mutating func startMaintenance() {
        let empty = draining.filter { fleet.podsOnNode[$0].isEmpty }
        if isGrouped, empty.count < draining.count { return }
        for node in empty.sorted() {
            draining.remove(node)
            inMaintenance.insert(node)
            fleet.schedule(.maintenanceDone(node: node), after: fleet.times.maintenanceSeconds[node])
        }
    }

    private mutating func drain() {
        let out = draining.count + inMaintenance.count
        if isGrouped, out > 0 { return }
        for _ in 0..<max(0, maxOut - out) {
            guard let node = waiting.first, mayLeave(node) else { return }
            waiting.removeFirst()
            draining.insert(node)
            fleet.cordon(node, owner: "peer")
            for pod in fleet.podsOnNode[node].sorted() { requestEviction(for: pod) }
        }
    }

    /// A control plane node may only be out alone.
    private func mayLeave(_ node: Int) -> Bool {
        let out = draining.union(inMaintenance)
        return out.isEmpty || !fleet.input.isControlPlane[node] && !out.contains { fleet.input.isControlPlane[$0] }
    }

    private mutating func requestEviction(for pod: Int) {
        if !fleet.evict(pod) { fleet.schedule(.evictionRetry(pod: pod), after: Self.retryDelay) }
    }
}
