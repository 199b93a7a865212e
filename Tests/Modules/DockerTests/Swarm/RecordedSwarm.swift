import Foundation
import Testing

@testable import Docker

/// Recorded responses of a real Docker engine (20.10.24, three managers and two workers), without certificates.
enum RecordedSwarm {
    private static let folder = URL(fileURLWithPath: #filePath).deletingLastPathComponent().appending(
        path: "Recordings"
    )

    static func json(_ name: String) throws -> JSONValue {
        try JSONValue(Data(contentsOf: folder.appending(path: "\(name).json")))
    }

    /// The recorded nodes, services and tasks at one moment.
    static func state() throws -> SwarmState {
        SwarmState(
            nodes: try json("nodes-before").elements.map { SwarmNode(json: $0) },
            services: try json("services-list").elements.map { SwarmService(json: $0) },
            tasks: try json("tasks-before-drain").elements.map { SwarmTask(json: $0) }
        )
    }

    static func service(_ name: String) throws -> SwarmService {
        try #require(try state().services.first { $0.name == name })
    }
}

extension SwarmState {
    /// A copy in which the spec of the service `name` is changed.
    func changing(_ name: String, _ change: (inout JSONValue) -> Void) -> SwarmState {
        var state = self
        for index in state.services.indices where state.services[index].name == name {
            var spec = state.services[index].spec
            change(&spec)
            state.services[index].json["Spec"] = spec
        }
        return state
    }
}
