import BackendAPI
import Foundation
import NIOHTTP1
import Synchronization
import TestClocks
import TestServers

@testable import Docker

/// A fake Docker engine on a Unix socket. Its containers are healthy as soon as they run.
final class FakeComposeEngine: DockerEngineConnector, DockerConnection {
    struct EngineState {
        /// Whether each container is running, by container ID. The ID is also the service name.
        var containers: [String: Bool]
        /// Containers that exit by themselves just before the stop request arrives.
        var endsFirst: Set<String> = []
        /// The labels of each volume, by volume name.
        var volumes: [String: [String: String]] = [:]
        /// Containers that were started, in order.
        var started: [String] = []
    }

    let name = "web-1"
    let socket = "/tmp/evenkeel-\(UUID().uuidString.prefix(8))"
    let state: Mutex<EngineState>

    private init(_ containers: [String]) {
        state = Mutex(EngineState(containers: Dictionary(uniqueKeysWithValues: containers.map { ($0, true) })))
    }

    func open() async throws -> any DockerConnection { self }
    func close() async {}

    var running: [String] { state.withLock { world in world.containers.filter(\.value).keys.sorted() } }

    /// Runs a fake host with these containers while `body` runs.
    static func serve(
        _ containers: [String],
        balancer: (any NodeLoadBalancer)? = nil,
        _ body: (FakeComposeEngine, ComposeCluster) async throws -> Void
    ) async throws {
        let engine = FakeComposeEngine(containers)
        defer { try? FileManager.default.removeItem(atPath: engine.socket) }
        try await TestWebServer.serve(on: engine.socket) { request in
            engine.answer(to: request)
        } _: { _ in
            let hosts = try await ComposeCluster.connect(
                by: [engine],
                addresses: [:],
                balancer: balancer,
                time: AutoAdvancingClock()
            )
            try await body(engine, hosts)
            await hosts.shutdown()
        }
    }

    private func answer(to request: TestWebServer.ReceivedRequest) -> [TestWebServer.ResponseStep] {
        let path = request.path.prefix { $0 != "?" }.split(separator: "/").map(String.init)
        // Drop the API version prefix, as in `/v1.41/info`.
        let segments = Array(path.drop { $0.hasPrefix("v1.") })
        let answer = state.withLock {
            try? $0.answer(request.method, segments, (try? JSONValue(request.data)) ?? .null)
        }
        let body = answer?.body ?? .null
        let text = body == .null ? "" : (try? body.data).map { String(decoding: $0, as: UTF8.self) } ?? ""
        return .text(text, status: answer?.status ?? 500, ["Api-Version": "1.41"])
    }
}

extension FakeComposeEngine.EngineState {
    fileprivate mutating func answer(
        _ method: String,
        _ segments: [String],
        _ request: JSONValue
    ) throws -> (status: Int, body: JSONValue) {
        switch (method, segments.first ?? "", segments.count) {
        case ("GET", "_ping", _): return (200, .string("OK"))
        case ("GET", "info", _): return (200, .object(["ID": .string("engine-1"), "NCPU": .integer(4)]))
        case ("GET", "containers", _):
            let all = try containers.sorted { $0.key < $1.key }.map { try Self.container($0.key, isRunning: $0.value) }
            return (200, .array(all))
        case ("POST", "containers", 3): return (turn(segments[1], isOn: segments[2] == "start"), .null)
        case ("GET", "volumes", 1):
            return (200, .object(["Volumes": .array(volumes.map { Self.volume($0.key, $0.value) })]))
        case ("GET", "volumes", 2):
            guard let labels = volumes[segments[1]] else { return (404, .null) }
            return (200, Self.volume(segments[1], labels))
        case ("POST", "volumes", _):
            let name = request["Name"].text
            // Creating a volume that exists does not change it.
            if volumes[name] == nil { volumes[name] = request["Labels"].labels }
            return (201, .null)
        case ("DELETE", "volumes", 2): return (volumes.removeValue(forKey: segments[1]) == nil ? 404 : 204, .null)
        default: return (400, .null)
        }
    }

    /// Starts or stops a container.
    ///
    /// - Returns: the HTTP status, which is 304 if the container is already in that state.
    private mutating func turn(_ id: String, isOn: Bool) -> Int {
        if !isOn, endsFirst.contains(id) { containers[id] = false }
        guard let isRunning = containers[id] else { return 404 }
        if isRunning == isOn { return 304 }
        containers[id] = isOn
        if isOn { started.append(id) }
        return 204
    }

    private static func container(_ id: String, isRunning: Bool) throws -> JSONValue {
        try isRunning
            ? ComposeHostFixtures.container(id, id)
            : ComposeHostFixtures.container(id, id, status: "Exited (0) 3 seconds ago", state: "exited")
    }

    private static func volume(_ name: String, _ labels: [String: String]) -> JSONValue {
        .object(["Name": .string(name), "Labels": .object(labels.mapValues { .string($0) })])
    }
}
