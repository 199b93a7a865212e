import BackendAPI
import ClusterModel
import Config
import Execution
import Simulation
import Support
import Synchronization

/// What stands between a machine that carries out runs and the cluster.
struct ConnectionFaults {
    /// While the cluster's API does not answer it. The nodes' machines do.
    var apiOutage: ClosedRange<Instant>?
    /// While its processes stand still.
    var pause: ClosedRange<Instant>?
    /// How many of its next requests the API refuses, and how many it carries out without an answer.
    var refusals = 0
    var lostAnswers = 0

    func isSilent(at instant: Instant) -> Bool { apiOutage?.contains(instant) == true }
}

extension CrashableBackend {
    /// So long the real clients ask again before they give up a write, or any other request.
    static let writeTimeout: Duration = .seconds(180)
    static let requestTimeout: Duration = .seconds(28)

    /// Returns once the machine's processes go on.
    func waitWhileSuspended() async throws {
        guard let pause = shared.state.withLock({ $0.links[machine]?.pause }), pause.contains(time.now) else { return }
        try await time.sleep(until: pause.upperBound + .milliseconds(1))
    }

    /// - Returns: false where the answer will be lost.
    func reachCluster(for timeout: Duration = writeTimeout) async throws -> Bool {
        if let silence = shared.state.withLock({ $0.links[machine]?.apiOutage }), silence.contains(time.now) {
            try await time.sleep(until: min(silence.upperBound + .milliseconds(1), time.now + timeout))
            if silence.contains(time.now) { throw ClusterAPIError.unreachable("no route to the API") }
        }
        return try shared.state.withLock { state in
            guard var link = state.links[machine] else { return true }
            defer { state.links[machine] = link }
            if link.refusals > 0 {
                link.refusals -= 1
                throw ClusterAPIError.refused("401, it does not accept the kubeconfig's user")
            }
            if link.lostAnswers == 0 { return true }
            link.lostAnswers -= 1
            return false
        }
    }
}

extension SimulatedWorld {
    /// The machine keeps runs out that have been taken over, as its lock does.
    mutating func checkFencingToken(_ ticket: ScriptFencingToken?, to node: String) throws {
        guard let ticket, let seen = hosts[node]?.token else { return }
        if seen > ticket.token { throw StepSupersededError() }
        hosts[node]?.token = ticket.token
    }

    /// The judge at each machine: notes what a script may not begin with, whatever the run believes.
    ///
    /// - Parameter holder: as whom its run has taken the lease.
    mutating func checkScriptSafety(_ step: PlaybookStep, on node: String, by holder: String?) {
        if preparations.contains(step.name) { return }
        func breach(_ what: String) {
            safetyViolations.append("\(step.name) on \(node) by \(holder ?? "nobody") at \(now): \(what)")
        }
        if lease?.holder != holder { breach("the cluster is \(lease?.holder ?? "nobody")'s") }
        guard let seen = nodes[node] else { return }
        if !seen.unschedulable { return breach("the node is in service") }
        if seen.cordonOwner == nil { breach("somebody else has cordoned the node") }
        let pods = cluster.snapshot.pods.filter { $0.node == node && !$0.isFinished }
        if seen.ready, !pods.isEmpty { breach("\(pods.count) pods stand on it") }
        let down = members.filter { $0 != node && nodes[$0]?.ready == false }
        if members.contains(node), seen.ready, !down.isEmpty { breach("\(down.sorted()) are down too") }
    }
}
