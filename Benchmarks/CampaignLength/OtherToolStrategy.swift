import ClusterModel
import Planning
import Simulation

/// How others go about a campaign, on the same cluster with the same times: they drain, are refused, and ask again.
struct OtherToolStrategy: Sendable {
    var name: String
    /// Nodes out at once; nil for as many as the limit says.
    var places: Int?
    /// Nodes leave in groups, are served once the whole group is empty, and the next group waits for all of them.
    var isGrouped = false
    /// In an order that says nothing, else by name.
    var isShuffled = false

    static let all = [
        OtherToolStrategy(name: "one by one (kubectl drain in a loop)", places: 1),
        OtherToolStrategy(name: "in groups (Kubespray)", isGrouped: true),
        OtherToolStrategy(name: "rolling, with a lock (kured)", isShuffled: true),
    ]

    /// Whoever needs longer is stuck.
    private static let patience: Duration = .seconds(3 * 86_400)

    /// - Returns: the cluster afterwards, and whether all nodes were served.
    func play(_ plan: Plan, limit: Int, on fleet: SimulatedCluster) -> (SimulatedCluster, isDone: Bool) {
        var campaign = OtherToolRun(fleet, waiting: order(plan, fleet), places: places ?? limit, isGrouped: isGrouped)
        campaign.go()
        while !campaign.isDone, let event = campaign.fleet.step() {
            if campaign.fleet.now.since(SimulatedCluster.start) > Self.patience { break }
            campaign.take(event)
            campaign.go()
        }
        return (campaign.fleet, campaign.isDone)
    }

    /// The control plane first.
    private func order(_ plan: Plan, _ fleet: SimulatedCluster) -> [Int] {
        let planned = Set(plan.nodes.compactMap(fleet.ground.node))
        let nodes = (isShuffled ? fleet.times.shuffled : Array(fleet.residents.indices)).filter(planned.contains)
        return nodes.filter { fleet.ground.isControlPlane[$0] } + nodes.filter { !fleet.ground.isControlPlane[$0] }
    }
}

private struct OtherToolRun {
    var fleet: SimulatedCluster
    var waiting: [Int]
    let places: Int
    let isGrouped: Bool
    private var draining: Set<Int> = []
    private var serving: Set<Int> = []

    /// Before a refused eviction is asked for again, as `kubectl drain` has it; in seconds.
    private static let pause = 5.0

    init(_ fleet: SimulatedCluster, waiting: [Int], places: Int, isGrouped: Bool) {
        self.fleet = fleet
        self.waiting = waiting
        self.places = places
        self.isGrouped = isGrouped
    }

    var isDone: Bool { waiting.isEmpty && draining.isEmpty && serving.isEmpty }

    mutating func take(_ event: SimulatedCluster.Event) {
        switch event {
        case .served(let node):
            serving.remove(node)
            fleet.uncordon(node)
        case .asks(let pod): ask(for: pod)
        case .gone, .ready, .dies, .deleted, .abandoned: break
        }
    }

    mutating func go() {
        serve()
        drain()
        // Some had nothing to lose.
        serve()
    }

    private mutating func serve() {
        let empty = draining.filter { fleet.residents[$0].isEmpty }
        if isGrouped, empty.count < draining.count { return }
        for node in empty.sorted() {
            draining.remove(node)
            serving.insert(node)
            fleet.schedule(.served(node: node), after: fleet.times.service[node])
        }
    }

    private mutating func drain() {
        let out = draining.count + serving.count
        if isGrouped, out > 0 { return }
        for _ in 0..<max(0, places - out) {
            guard let node = waiting.first, mayLeave(node) else { return }
            waiting.removeFirst()
            draining.insert(node)
            fleet.cordon(node, owner: "peer")
            for pod in fleet.residents[node].sorted() { ask(for: pod) }
        }
    }

    /// Nodes of the control plane leave alone.
    private func mayLeave(_ node: Int) -> Bool {
        let out = draining.union(serving)
        return out.isEmpty || !fleet.ground.isControlPlane[node] && !out.contains { fleet.ground.isControlPlane[$0] }
    }

    private mutating func ask(for pod: Int) {
        if !fleet.evict(pod) { fleet.schedule(.asks(pod: pod), after: Self.pause) }
    }
}
