package import BackendAPI
import ClusterModel
import Foundation
import HTTP
package import Support
import Synchronization

/// A Docker Swarm, spoken to through any of its managers.
///
/// Swarm can empty a host only at once. This empties it service by service: see ``ServiceLoan`` for how.
package final class SwarmCluster: Sendable {
    let api: any SwarmAPI
    let time: any WallClock
    /// Nil where only the managers can be reached.
    let engines: (any HostContainerStopper)?
    package let lease: LeaseManager
    /// What was seen last by whoever follows the swarm.
    let lastSnapshot = Mutex<Cluster?>(nil)
    /// Services whose move had stopped when they were seen last, and who made no new try by themselves.
    let stalledServices = Mutex<Set<String>>([])
    /// Since when each host is about to be as it was before its service.
    let returningSince = Mutex<[String: Instant]>([:])
    /// By image: whether it has a health check.
    let imageChecks = Mutex<[String: Bool]>([:])
    /// Nobody has time any more to wait for tasks.
    let isHurried = Atomic<Bool>(false)
    /// When each service was last sent away, and from which host.
    let lastMoves = Mutex<[String: (host: String, at: Instant)]>([:])

    /// Reaches a manager by the first way that leads to one.
    ///
    /// - Parameters:
    ///   - hosts: the way to the engine of any host; nil where there is none.
    ///   - passedOver: told why a manager was left for another one.
    /// - Throws: `ControlError`, one line each.
    package static func connect(
        by routes: [any DockerRoute],
        hosts: HostRouteProvider? = nil,
        time: any WallClock,
        onFailover: @escaping @Sendable (String) -> Void = { _ in }
    ) async throws -> SwarmCluster {
        let api = SwarmManagerClient(routes, time: time, onFailover: onFailover)
        do {
            // At the start a wrong name is likelier than an election.
            _ = try await api.exchange(.GET, "/swarm", timeout: .seconds(5))
            return SwarmCluster(api, engines: hosts.map(LazyConnectingContainerStopper.init(route:)), time: time)
        } catch {
            await api.close()
            throw error
        }
    }

    init(_ api: any SwarmAPI, engines: (any HostContainerStopper)? = nil, time: any WallClock) {
        self.api = api
        self.engines = engines
        self.time = time
        lease = LeaseManager(time: time)
    }

    package func shutdown() async { await api.close() }
}

// MARK: - Reading

extension SwarmCluster {
    /// - Returns: nil where the swarm has no such object.
    func read(_ path: String, timeout: Duration = SwarmManagerClient.defaultTimeout) async throws -> JSONValue? {
        let answer = try await api.exchange(.GET, path, timeout: timeout)
        if answer.status == 404 { return nil }
        guard answer.isSuccess else { throw ClusterAPIError.unexpected("GET \(path): \(answer.message)") }
        do { return try JSONValue(answer.body) } catch {
            DebugLog.dropped(error)
            throw ClusterAPIError.unexpected("GET \(path): the engine answered no JSON")
        }
    }

    /// - Parameter filters: by the engine's own names.
    func list(
        _ path: String,
        where filters: [String: [String]] = [:],
        timeout: Duration = SwarmManagerClient.defaultTimeout
    ) async throws -> [JSONValue] {
        if filters.isEmpty { return try await read(path, timeout: timeout)?.elements ?? [] }
        let text = try JSONValue.object(filters.mapValues { .array($0.map { .string($0) }) }).data
        let query = String(decoding: text, as: UTF8.self).addingPercentEncoding(withAllowedCharacters: .alphanumerics)
        return try await read("\(path)?filters=\(query ?? "")", timeout: timeout)?.elements ?? []
    }

    /// Everything that the picture is made of, within a few requests.
    func state(timeout: Duration = SwarmManagerClient.defaultTimeout) async throws -> SwarmState {
        async let hosts = list("/nodes", timeout: timeout)
        async let services = list("/services", timeout: timeout)
        async let swarm = read("/swarm", timeout: timeout)
        let nodes = try await hosts.map { SwarmNode(json: $0) }
        // Of the others a swarm keeps the last five of each place.
        let wanted = SwarmTask.State.allCases.filter { $0 <= .complete }.map(\.rawValue)
        var tasks = try await list("/tasks", where: ["desired-state": wanted], timeout: timeout)
        let closed = nodes.filter { $0.availability != .active }.map(\.id)
        if !closed.isEmpty { tasks += try await list("/tasks", where: ["node": closed], timeout: timeout) }
        let latest = Dictionary(tasks.map { SwarmTask(json: $0) }.map { ($0.id, $0) }, uniquingKeysWith: { $1 })
        return SwarmState(
            nodes: nodes,
            services: try await services.map { SwarmService(json: $0) },
            tasks: latest.values.sorted { $0.id < $1.id },
            swarm: try await swarm ?? .null
        )
    }

    func host(named name: String) async throws -> SwarmNode? {
        let nodes = try await list("/nodes").map { SwarmNode(json: $0) }
        guard let id = SwarmHostNames(nodes).id(of: name) else { return nil }
        return nodes.first { $0.id == id }
    }

    func tasks(on host: String) async throws -> [SwarmTask] {
        try await list("/tasks", where: ["node": [host]]).map { SwarmTask(json: $0) }.filter {
            $0.node == host && $0.isLive
        }
    }
}

// MARK: - Writing

extension SwarmCluster {
    /// Reads a host, and writes what `change` makes of its spec, again where somebody wrote in between.
    ///
    /// - Parameters:
    ///   - patience: how long all managers may be silent.
    ///   - change: nil leaves it as it is.
    /// - Returns: false where there is no such host.
    @discardableResult
    func changeHost(
        _ id: String,
        timeout: Duration = SwarmManagerClient.defaultTimeout,
        _ change: (SwarmNode) throws -> JSONValue?
    ) async throws -> Bool {
        try await retryingOnConflict {
            guard let json = try await self.read("/nodes/\(id)", timeout: timeout) else { return false }
            let host = SwarmNode(json: json)
            guard let spec = try change(host) else { return true }
            return try await self.write("/nodes/\(id)/update?version=\(host.version)", spec, timeout)
        }
    }

    /// The same for a service. What its object holds besides comes back to the engine as it was.
    @discardableResult
    func changeService(
        _ id: String,
        timeout: Duration = SwarmManagerClient.defaultTimeout,
        _ change: (SwarmService) throws -> JSONValue?
    ) async throws -> Bool {
        try await retryingOnConflict {
            guard let json = try await self.read("/services/\(id)", timeout: timeout) else { return false }
            let service = SwarmService(json: json)
            guard let spec = try change(service) else { return true }
            return try await self.write("/services/\(id)/update?version=\(service.version)", spec, timeout)
        }
    }

    func retryingOnConflict<Value>(_ body: () async throws -> Value) async throws -> Value {
        for attempt in 1...30 {
            do { return try await body() } catch let conflict as SwarmUpdateConflictError {
                DebugLog.retry("docker", attempt: attempt, error: conflict)
            }
        }
        throw ClusterAPIError.unreachable("the swarm changes faster than it can be written to")
    }

    /// - Returns: false where what is to be changed is gone.
    /// - Throws: `Conflict`, `ControlError`.
    private func write(_ path: String, _ spec: JSONValue, _ timeout: Duration) async throws -> Bool {
        try await lease.require(in: SwarmLeaseStore(cluster: self, timeout: timeout))
        let answer = try await api.exchange(.POST, path, try spec.data, timeout: timeout)
        if answer.isConflict { throw SwarmUpdateConflictError() }
        if answer.status == 404 { return false }
        guard answer.isSuccess else {
            throw ClusterAPIError.unexpected("the swarm refuses a change: \(answer.message)")
        }
        return true
    }
}
