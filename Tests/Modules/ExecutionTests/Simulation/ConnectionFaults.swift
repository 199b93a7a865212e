import BackendAPI
import ClusterModel
import Config
import NodeAPI
import Simulation
import Support
import Synchronization

/// The simulated faults between a machine that executes runs and the cluster.
struct ConnectionFaults {
    /// The period in which the API server does not answer this machine. The nodes stay reachable.
    var apiOutage: ClosedRange<Instant>?
    /// The period in which this machine's processes are suspended.
    var pause: ClosedRange<Instant>?
    /// How many of the next requests the API server rejects. `lostAnswers` counts requests that succeed but get no
    /// response.
    var refusals = 0
    var lostAnswers = 0
    /// The period in which the API server rejects all requests.
    var refusesAll: ClosedRange<Instant>?
    /// The period in which the API server rejects only the requests for the Lease.
    var refusesLease: ClosedRange<Instant>?

    func isSilent(at instant: Instant) -> Bool { apiOutage?.contains(instant) == true }
}

extension CrashableBackend {
    /// How long the real clients retry a write. `requestTimeout` is the same for other requests.
    static let writeTimeout: Duration = .seconds(180)
    static let requestTimeout: Duration = .seconds(28)

    /// Waits until the machine's processes are no longer suspended.
    func waitWhileSuspended() async throws {
        guard let pause = shared.state.withLock({ $0.links[machine]?.pause }), pause.contains(time.now) else { return }
        try await time.sleep(until: pause.upperBound + .milliseconds(1))
    }

    /// Simulates the connection faults for one API request.
    ///
    /// - Returns: false if the response will be lost.
    func reachCluster(for timeout: Duration = writeTimeout) async throws -> Bool {
        if let silence = shared.state.withLock({ $0.links[machine]?.apiOutage }), silence.contains(time.now) {
            try await time.sleep(until: min(silence.upperBound + .milliseconds(1), time.now + timeout))
            if silence.contains(time.now) { throw ClusterAPIError.unreachable("no route to the API") }
        }
        return try shared.state.withLock { state in
            guard var link = state.links[machine] else { return true }
            defer { state.links[machine] = link }
            if link.refusals > 0 || link.refusesAll?.contains(time.now) == true {
                link.refusals = max(0, link.refusals - 1)
                throw ClusterAPIError.refused("401, it does not accept the kubeconfig's user")
            }
            if link.lostAnswers == 0 { return true }
            link.lostAnswers -= 1
            return false
        }
    }
}

extension SimulatedWorld {
    func requireRightToLease(of machine: String) throws {
        if links[machine]?.refusesLease?.contains(now) == true { throw ClusterAPIError.refused("403 for get leases") }
    }

    /// Rejects a script from a run that was taken over, as the script lock on a real node does.
    mutating func checkFencingToken(_ ticket: ScriptFencingToken?, to node: String) throws {
        guard let ticket, let seen = hosts[node]?.token else { return }
        if seen > ticket.token { throw SupersededByNewerRunError() }
        hosts[node]?.token = ticket.token
    }

    /// Records a violation if this script is unsafe to start on the node, regardless of what the run believes.
    ///
    /// - Parameter holder: the name under which the run acquired the Lease.
    mutating func checkScriptSafety(_ step: PlaybookStep, on node: String, by holder: String?, isInPlace: Bool) {
        if preparations.contains(step.name) { return }
        func breach(_ what: String) {
            safetyViolations.append("\(step.name) on \(node) by \(holder ?? "nobody") at \(now): \(what)")
        }
        if lease?.holder != holder { breach("the cluster is \(lease?.holder ?? "nobody")'s") }
        guard let seen = nodes[node], !SimulatedSiteCommands.names.contains(step.name) else { return }
        if !seen.unschedulable { return breach("the node is in service") }
        if seen.cordonOwner == nil { breach("somebody else has cordoned the node") }
        let pods = cluster.snapshot.pods.filter { $0.node == node && !$0.isFinished && !$0.isDaemon }
        if seen.ready, !pods.isEmpty, !isInPlace { breach("\(pods.count) pods stand on it") }
        let down = members.filter { $0 != node && nodes[$0]?.ready == false }
        if members.contains(node), seen.ready, !down.isEmpty { breach("\(down.sorted()) are down too") }
    }
}
