import Foundation
import HTTP

/// The API of a swarm, whichever of its managers answers.
protocol SwarmAPI: Sendable {
    /// - Parameter patience: how long all managers may be silent.
    /// - Throws: `ControlError`, with what came of each.
    func answer(
        to method: HTTPRequest.Method,
        _ path: String,
        _ body: Data?,
        patience: Duration
    ) async throws -> DockerResponse

    func close() async
}

extension SwarmAPI {
    func exchange(
        _ method: HTTPRequest.Method,
        _ path: String,
        _ body: Data? = nil,
        patience: Duration = SwarmManagerClient.patience
    ) async throws -> DockerResponse {
        try await answer(to: method, path, body, patience: patience)
    }
}
