import Foundation
import HTTP

/// The API of a swarm, whichever of its managers answers.
protocol SwarmAPI: Sendable {
    /// - Parameter patience: how long all managers may be silent.
    /// - Throws: `ControlError`, with what came of each.
    func response(
        to method: HTTPRequest.Method,
        _ path: String,
        _ body: Data?,
        timeout: Duration
    ) async throws -> DockerResponse

    func close() async
}

extension SwarmAPI {
    func exchange(
        _ method: HTTPRequest.Method,
        _ path: String,
        _ body: Data? = nil,
        timeout: Duration = SwarmManagerClient.defaultTimeout
    ) async throws -> DockerResponse {
        try await response(to: method, path, body, timeout: timeout)
    }
}
