import Foundation
import HTTP

/// The API of a swarm, served by any of its managers.
protocol SwarmAPI: Sendable {
    /// Sends a request to a manager of the swarm, and returns the response.
    ///
    /// - Parameter timeout: how long to retry while no manager answers.
    /// - Throws: `ClusterAPIError`, with the error of each manager.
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
