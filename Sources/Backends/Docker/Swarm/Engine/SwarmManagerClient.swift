import BackendAPI
import ClusterModel
import Foundation
import HTTP
import Support

/// The swarm's API behind whichever manager answers. Any will do: writes are forwarded to the leader.
actor SwarmManagerClient: SwarmAPI {
    /// So long all managers may be silent: an election takes 10 to 17 s, in which none answers, and a manager that boots
    /// needs its time too.
    static let patience: Duration = .seconds(60)

    private let routes: [any DockerRoute]
    private let time: any WallClock
    private let passedOver: @Sendable (String) -> Void
    private var links: [Int: Task<DockerClient, any Error>] = [:]
    /// The manager that answered last.
    private var present = 0

    /// - Parameter passedOver: told why a manager was left for another one.
    init(_ routes: [any DockerRoute], time: any WallClock, passedOver: @escaping @Sendable (String) -> Void) {
        self.routes = routes
        self.time = time
        self.passedOver = passedOver
    }

    /// Asks one manager after another until one answers for the swarm.
    ///
    /// - Throws: `ControlError`, with what came of each.
    func answer(
        to method: HTTPRequest.Method,
        _ path: String,
        _ body: Data?,
        patience: Duration
    ) async throws -> DockerResponse {
        let end = time.now + patience
        while true {
            var troubles: [ClusterAPIError] = []
            for offset in routes.indices {
                let index = (present + offset) % routes.count
                switch try await attempt(index, method, path, body) {
                case .success(let answer):
                    present = index
                    return answer
                case .failure(let trouble):
                    troubles.append(trouble)
                    if offset + 1 < routes.count { passedOver("\(trouble)") }
                }
            }
            let mayPass = troubles.contains { if case .unreachable = $0 { true } else { false } }
            guard mayPass, time.now < end else { throw Self.sum(troubles, mayPass) }
            try await time.sleep(until: time.now + .seconds(1))
        }
    }

    private static func sum(_ troubles: [ClusterAPIError], _ mayPass: Bool) -> ClusterAPIError {
        let lines = troubles.map { "\($0)" }.reduce(into: [String]()) { if !$0.contains($1) { $0.append($1) } }
        let text = lines.joined(separator: "; and ")
        return mayPass ? .unreachable(text) : .refused(text)
    }

    private func attempt(
        _ index: Int,
        _ method: HTTPRequest.Method,
        _ path: String,
        _ body: Data?
    ) async throws -> Result<DockerResponse, ClusterAPIError> {
        let name = routes[index].name
        do {
            let answer = try await link(index).exchange(method, path, body)
            guard let fault = answer.managersFault else { return .success(answer) }
            let words = fault.words(name)
            return .failure(fault == .noLeader ? .unreachable(words) : .refused(words))
        } catch {
            try Task.checkCancellation()
            await drop(index)
            return .failure(error as? ClusterAPIError ?? .unreachable("\(name): its engine does not answer"))
        }
    }

    /// One way to each manager, however many ask at once.
    private func link(_ index: Int) async throws -> DockerClient {
        if let opening = links[index] { return try await opening.value }
        let route = routes[index]
        let opening = Task { try await DockerClient.open(route) }
        links[index] = opening
        return try await opening.value
    }

    private func drop(_ index: Int) async {
        guard let link = links.removeValue(forKey: index) else { return }
        if let link = await tryOrLog({ try await link.value }) { await link.close() }
    }

    func close() async {
        for index in routes.indices {
            await drop(index)
            await routes[index].close()
        }
    }
}
