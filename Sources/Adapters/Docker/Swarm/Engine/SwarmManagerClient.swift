import BackendAPI
import ClusterModel
import Foundation
import HTTP
import Support

/// Sends Swarm API requests to any manager that answers. Every manager forwards writes to the leader.
actor SwarmManagerClient: SwarmAPI {
    /// How long requests are retried while no manager answers. A leader election takes 10 to 17 s, and a booting
    /// manager needs time too.
    static let defaultTimeout: Duration = .seconds(60)

    private let routes: [any DockerEngineConnector]
    private let time: any WallClock
    private let onFailover: @Sendable (String) -> Void
    private var clients: [Int: Task<DockerClient, any Error>] = [:]
    /// The index of the manager that answered last.
    private var currentIndex = 0

    /// Creates a client that reaches the Swarm managers over these routes.
    ///
    /// - Parameter onFailover: called with the reason when the client switches from one manager to another.
    init(_ routes: [any DockerEngineConnector], time: any WallClock, onFailover: @escaping @Sendable (String) -> Void) {
        self.routes = routes
        self.time = time
        self.onFailover = onFailover
    }

    /// Sends the request to each manager in turn, until one can serve it. A manager is skipped if it waits for its
    /// unlock key (autolock), or if it has no leader.
    ///
    /// - Throws: `ClusterAPIError`, with the error of each manager.
    func response(
        to method: HTTPRequest.Method,
        _ path: String,
        _ body: Data?,
        timeout: Duration
    ) async throws -> DockerResponse {
        let end = time.now + timeout
        while true {
            var errors: [ClusterAPIError] = []
            for offset in routes.indices {
                let index = (currentIndex + offset) % routes.count
                switch try await attempt(index, method, path, body) {
                case .success(let answer):
                    currentIndex = index
                    return answer
                case .failure(let error):
                    errors.append(error)
                    if offset + 1 < routes.count { onFailover("\(error)") }
                }
            }
            let isRetryable = errors.contains { if case .unreachable = $0 { true } else { false } }
            guard isRetryable, time.now < end else { throw Self.combinedError(errors, isRetryable) }
            try await time.sleep(until: time.now + .seconds(1))
        }
    }

    private static func combinedError(_ errors: [ClusterAPIError], _ isRetryable: Bool) -> ClusterAPIError {
        let lines = errors.map { "\($0)" }.reduce(into: [String]()) { if !$0.contains($1) { $0.append($1) } }
        let text = lines.joined(separator: "; and ")
        return isRetryable ? .unreachable(text) : .refused(text)
    }

    private func attempt(
        _ index: Int,
        _ method: HTTPRequest.Method,
        _ path: String,
        _ body: Data?
    ) async throws -> Result<DockerResponse, ClusterAPIError> {
        let name = routes[index].name
        do {
            let answer = try await client(index).exchange(method, path, body)
            guard let problem = answer.managerProblem else { return .success(answer) }
            let message = problem.message(name)
            return .failure(problem == .noLeader ? .unreachable(message) : .refused(message))
        } catch {
            try Task.checkCancellation()
            await drop(index)
            return .failure(error as? ClusterAPIError ?? .unreachable("the Docker engine on \(name) is unreachable"))
        }
    }

    /// Returns the client for the manager at this index. Opens only one connection to each manager, even for concurrent
    /// requests.
    private func client(_ index: Int) async throws -> DockerClient {
        if let opening = clients[index] { return try await opening.value }
        let route = routes[index]
        let opening = Task { try await DockerClient.open(route) }
        clients[index] = opening
        return try await opening.value
    }

    private func drop(_ index: Int) async {
        guard let link = clients.removeValue(forKey: index) else { return }
        if let link = await tryOrLog({ try await link.value }) { await link.close() }
    }

    func close() async {
        for index in routes.indices {
            await drop(index)
            await routes[index].close()
        }
    }
}
