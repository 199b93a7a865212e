import BackendAPI
import Foundation
import HTTP
import Support

/// The engine of one host, reached again whenever the way to it is gone.
actor ComposeHostClient {
    nonisolated let name: String
    private let route: any DockerRoute
    /// One for looks, and one for calls that last as long as a container takes to stop.
    private var quickClient: Task<DockerClient, any Error>?
    private var slowClient: Task<DockerClient, any Error>?
    /// Containers that are being stopped: several others may wait for the same one.
    private var stops: [String: Task<Void, any Error>] = [:]

    /// Longer than any sensible `stop_grace_period`.
    private static let stopTimeout: Duration = .seconds(300)

    init(_ route: any DockerRoute) {
        self.route = route
        name = route.name
    }

    /// - Throws: `ControlError.unreachable` where the engine does not answer.
    func exchange(
        _ method: HTTPRequest.Method,
        _ path: String,
        _ body: Data? = nil,
        isLong: Bool = false
    ) async throws -> DockerResponse {
        do { return try await client(isLong).exchange(method, path, body) } catch {
            try Task.checkCancellation()
            await disconnect()
            throw error as? ClusterAPIError ?? .unreachable("\(name): its Docker engine does not answer")
        }
    }

    /// - Returns: `null` where the engine has no such object.
    func read(_ path: String) async throws -> JSONValue {
        let response = try await exchange(.GET, path)
        if response.status == 404 { return .null }
        guard response.isSuccess, let json = tryOrLog({ try JSONValue(response.body) }) else {
            throw ClusterAPIError.unexpected("\(name): GET \(path): \(response.message)")
        }
        return json
    }

    /// - Parameter allowed: codes that are as good as a success.
    @discardableResult
    func write(
        _ method: HTTPRequest.Method,
        _ path: String,
        _ body: JSONValue? = nil,
        isLong: Bool = false,
        allowing allowed: Set<Int> = []
    ) async throws -> JSONValue {
        let response = try await exchange(method, path, try body?.data, isLong: isLong)
        guard response.isSuccess || allowed.contains(response.status) else {
            throw ClusterAPIError.unexpected("\(name): \(response.message)")
        }
        return tryOrLog { try JSONValue(response.body) } ?? .null
    }

    /// Makes a volume without data, unless one of this name is there.
    ///
    /// - Returns: the labels of the one that is there now.
    func createMarker(_ name: String, _ labels: [String: String]) async throws -> [String: String] {
        let volume = JSONValue.object([
            "Name": .string(name), "Labels": .object(labels.mapValues { .string($0) }),
        ])
        try await write(.POST, "/volumes/create", volume)
        // The answer to that lacks the labels of a volume that is older than the engine's process.
        return try await read("/volumes/\(name)")["Labels"].labels
    }

    /// Stops a container, and notes before that it is to come back. One that had ended by itself by then gets no such note.
    func stop(_ container: String) async throws {
        let task: Task<Void, any Error>
        if let present = stops[container] {
            task = present
        } else {
            task = Task { try await self.markAndStop(container) }
            stops[container] = task
        }
        try await withTaskCancellationHandler {
            try await task.value
        } onCancel: {
            task.cancel()
        }
    }

    private func markAndStop(_ container: String) async throws {
        defer { stops[container] = nil }
        let marker = HostMaintenanceMarkers.stoppedPrefix + container
        // An earlier call may have stopped it, and had no answer.
        let wasMarked = try await read("/volumes/\(marker)") != .null
        if !wasMarked { _ = try await createMarker(marker, [:]) }
        let response = try await exchange(.POST, "/containers/\(container)/stop", isLong: true)
        // 304: it does not run. 404: it has been removed.
        guard response.isSuccess || [304, 404].contains(response.status) else {
            throw ClusterAPIError.unexpected("\(name): \(response.message)")
        }
        if response.status == 304, !wasMarked { try await write(.DELETE, "/volumes/\(marker)", allowing: [404]) }
    }

    private func client(_ isLong: Bool) async throws -> DockerClient {
        let route = route
        if isLong {
            let opening = slowClient ?? Task { try await DockerClient.open(route, timeout: Self.stopTimeout) }
            slowClient = opening
            return try await opening.value
        }
        let opening = quickClient ?? Task { try await DockerClient.open(route) }
        quickClient = opening
        return try await opening.value
    }

    private func disconnect() async {
        let links = [quickClient, slowClient].compactMap(\.self)
        (quickClient, slowClient) = (nil, nil)
        for link in links { if let link = await tryOrLog({ try await link.value }) { await link.close() } }
    }

    func close() async {
        await disconnect()
        await route.close()
    }
}
