import BackendAPI
package import Foundation
package import HTTP

/// An open way to one engine's API, spoken to in the very version that its engine has.
///
/// A client of an older version that reads a service and writes it back removes the fields that this version lacks.
package struct DockerClient: Sendable {
    package let name: String
    private let door: any DockerConnection
    private let http: HTTPClient
    private let version: String

    private static let limit: Duration = .seconds(600)

    /// - Parameter silence: no answer begins later than this after its request, unless the engine is in trouble.
    package static func open(_ route: any DockerRoute, silence: Duration = .seconds(4)) async throws -> DockerClient {
        let door = try await route.open()
        // Each request under way is a channel of the SSH connection, and sshd allows ten.
        let http = HTTPClient(HTTPOptions(socket: door.socket, patience: silence, silence: silence, width: 4))
        let unversioned = DockerClient(name: route.name, door: door, http: http, version: "")
        do {
            let answer = try await unversioned.send(.GET, "/_ping", nil)
            guard let version = answer.head.headers["api-version"] else {
                throw ClusterAPIError.refused("\(route.name): what answers there is no Docker engine")
            }
            return DockerClient(name: route.name, door: door, http: http, version: "/v\(version)")
        } catch {
            await unversioned.close()
            throw error
        }
    }

    package func exchange(
        _ method: HTTPRequest.Method,
        _ path: String,
        _ body: Data? = nil
    ) async throws -> DockerResponse {
        let answer = try await send(method, version + path, body)
        return DockerResponse(status: answer.status, body: Data(answer.bytes))
    }

    private func send(_ method: HTTPRequest.Method, _ path: String, _ body: Data?) async throws -> HTTPResponse {
        var headers = [("User-Agent", "evenkeel")]
        if body != nil { headers.append(("Content-Type", "application/json")) }
        return try await http.exchange(
            HTTPRequest(
                method,
                "http://docker" + path,
                headers: headers,
                body: body.map { Array($0) },
                limit: Self.limit,
                logLabel: HTTPLogLabel("docker", path: path, purpose: "engine \(name)")
            )
        )
    }

    package func close() async {
        await door.close()
    }
}
