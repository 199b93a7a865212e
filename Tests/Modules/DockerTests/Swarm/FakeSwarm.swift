import ClusterModel
import Foundation
import HTTP
import Synchronization
import TestClocks

@testable import Docker

/// An in-memory fake of the Swarm managers' API. Its clock advances at once on every sleep.
final class FakeSwarm: SwarmAPI {
    struct StoredObjects {
        var state: SwarmState
        var configs: [JSONValue] = []
    }

    private let world: Mutex<StoredObjects>
    let time = AutoAdvancingClock(at: Instant(milliseconds: 1_000_000))

    init(_ state: SwarmState) { world = Mutex(StoredObjects(state: state)) }

    /// A new client of this swarm.
    var cluster: SwarmCluster { SwarmCluster(self, time: time) }

    var state: SwarmState { world.withLock(\.state) }
    func change(_ body: (inout SwarmState) -> Void) { world.withLock { body(&$0.state) } }

    var now: Instant { time.now }

    func response(
        to method: HTTPRequest.Method,
        _ path: String,
        _ body: Data?,
        timeout: Duration
    ) async throws -> DockerResponse {
        let parts = path.split(separator: "?", maxSplits: 1).map(String.init)
        let names = parts[0].split(separator: "/").map(String.init)
        let query = parts.count > 1 ? parts[1] : ""
        let spec = try body.map { try JSONValue($0) }
        guard let answer = world.withLock({ $0.answer(names, ListFilters(query), spec) }) else {
            return DockerResponse(status: 404, body: Data())
        }
        return DockerResponse(status: 200, body: try answer.data)
    }

    func close() async {}
}

extension FakeSwarm.StoredObjects {
    /// - Parameter spec: Replaces the object's spec.
    /// - Returns: The response body. Nil if there is no such object.
    fileprivate mutating func answer(_ names: [String], _ filters: ListFilters, _ spec: JSONValue?) -> JSONValue? {
        let id = names.count > 1 ? names[1] : nil
        switch names.first {
        case "nodes":
            guard let id else { return .array(state.nodes.map(\.json)) }
            guard let index = state.nodes.firstIndex(where: { $0.id == id }) else { return nil }
            if let spec { state.nodes[index].json["Spec"] = spec }
            return state.nodes[index].json
        case "services":
            guard let id else {
                return .array(state.services.filter { filters.allowLabels(of: $0) }.map(\.json))
            }
            guard let index = state.services.firstIndex(where: { $0.id == id }) else { return nil }
            if let spec { state.services[index].json["Spec"] = spec }
            return state.services[index].json
        case "tasks":
            if let id { return state.tasks.first { $0.id == id }?.json }
            return .array(state.tasks.filter { filters.allow($0) }.map(\.json))
        case "configs": return answerForConfigs(id, spec)
        default: return .object([:])
        }
    }

    /// A request for one config without a spec deletes that config.
    private mutating func answerForConfigs(_ id: String?, _ spec: JSONValue?) -> JSONValue? {
        guard let id else { return .array(configs) }
        if id == "create" {
            let name = JSONValue.string("config-\(configs.count + 1)")
            configs.append(.object(["ID": name, "Spec": spec ?? .null]))
            return .object(["ID": name])
        }
        guard let index = configs.firstIndex(where: { $0["ID"].text == id }) else { return nil }
        if let spec { configs[index]["Spec"] = spec } else { configs.remove(at: index) }
        return .object([:])
    }
}

/// The filters of a list request, under Docker's names.
private struct ListFilters {
    private let values: [String: [String]]

    init(_ query: String) {
        let text = query.split(separator: "=").last.flatMap { String($0).removingPercentEncoding } ?? ""
        let json = try? JSONValue(Data(text.utf8))
        values = json?.members.mapValues(\.strings) ?? [:]
    }

    func allowLabels(of service: SwarmService) -> Bool {
        values["label", default: []].allSatisfy { service.labels[$0] != nil }
    }

    func allow(_ task: SwarmTask) -> Bool {
        let facts = ["service": task.service, "node": task.node ?? "", "desired-state": task.desiredState.rawValue]
        return facts.allSatisfy { key, value in values[key]?.contains(value) ?? true }
    }
}
