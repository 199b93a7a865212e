import BackendAPI
import Foundation
import HTTP
import Support

/// The client for one Compose host's Docker engine. Reconnects when the connection is lost.
actor ComposeHostClient {
    nonisolated let name: String
    private let route: any DockerEngineConnector
    /// The Docker client for quick reads. The other client, `slowClient`, has a long timeout, for calls that wait until
    /// a container has stopped.
    private var quickClient: Task<DockerClient, any Error>?
    private var slowClient: Task<DockerClient, any Error>?
    /// The stops in progress, by container ID. Several callers can wait for the same task.
    private var stopTasks: [String: Task<Void, any Error>] = [:]

    /// The timeout for stopping a container. Longer than any sensible `stop_grace_period`.
    private static let stopTimeout: Duration = .seconds(300)

    init(_ route: any DockerEngineConnector) {
        self.route = route
        name = route.name
    }

    /// Sends one request to the host's Docker engine, and returns the response.
    ///
    /// - Throws: `ClusterAPIError.unreachable` if the engine does not answer.
    func exchange(
        _ method: HTTPRequest.Method,
        _ path: String,
        _ body: Data? = nil,
        isLong: Bool = false
    ) async throws -> DockerResponse {
        do { return try await client(isLong).exchange(method, path, body) } catch {
            try Task.checkCancellation()
            await disconnect()
            throw error as? ClusterAPIError ?? .unreachable("the Docker engine on \(name) is unreachable")
        }
    }

    /// Reads the JSON at this path of the Docker Engine API.
    ///
    /// - Returns: `null` if the engine has no such object.
    func read(_ path: String) async throws -> JSONValue {
        let response = try await exchange(.GET, path)
        if response.status == 404 { return .null }
        guard response.isSuccess, let json = tryOrLog({ try JSONValue(response.body) }) else {
            throw ClusterAPIError.unexpected("\(name): GET \(path): \(response.message)")
        }
        return json
    }

    /// Sends a request that changes something in the host's Docker engine.
    ///
    /// - Parameter allowed: error status codes that count as success.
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

    /// Creates an empty Docker volume whose labels store Evenkeel's state, unless a volume of this name exists.
    ///
    /// - Returns: the labels of the volume that exists now.
    func createMarker(_ name: String, _ labels: [String: String]) async throws -> [String: String] {
        let volume = JSONValue.object([
            "Name": .string(name), "Labels": .object(labels.mapValues { .string($0) }),
        ])
        try await write(.POST, "/volumes/create", volume)
        // Read the volume again to get its labels. If the volume already existed before the Docker engine last started,
        // the create response omits them.
        return try await read("/volumes/\(name)")["Labels"].labels
    }

    /// Stops a container. If it was running, a marker (an empty Docker volume) tells Evenkeel to restart it after the
    /// maintenance.
    func stop(_ container: String) async throws {
        let task: Task<Void, any Error>
        if let present = stopTasks[container] {
            task = present
        } else {
            task = Task { try await self.markAndStop(container) }
            stopTasks[container] = task
        }
        try await withTaskCancellationHandler {
            try await task.value
        } onCancel: {
            task.cancel()
        }
    }

    private func markAndStop(_ container: String) async throws {
        defer { stopTasks[container] = nil }
        let marker = ComposeHostMaintenanceState.stoppedVolumePrefix + container
        // An earlier call might have stopped the container, but lost the response. The container's marker volume then
        // exists already.
        let wasMarked = try await read("/volumes/\(marker)") != .null
        if !wasMarked { _ = try await createMarker(marker, [:]) }
        let response = try await exchange(.POST, "/containers/\(container)/stop", isLong: true)
        // 304 means that the container is not running, and 404 that it was removed.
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
