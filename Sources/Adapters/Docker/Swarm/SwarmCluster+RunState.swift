package import BackendAPI
import Foundation
import HTTP

/// Stores the state of a run in a Swarm config that no service uses. So Evenkeel on another computer can continue the
/// run.
///
/// A config's data is immutable. So each write creates a new config, with the next sequence number in its name. Config
/// names are unique, so only one of two concurrent writers succeeds.
extension SwarmCluster: RunStateStore {
    package var runStateStore: (any RunStateStore)? { self }
    package var location: String { "config \(Self.runStateName)" }

    private static let runStateName = "evenkeel-campaign"

    package func loadRunState() async throws -> StoredRunState? {
        guard let last = try await storedRunStates().last else { return nil }
        let text = Data(base64Encoded: last.config["Spec"]["Data"].text) ?? Data()
        return StoredRunState(text: String(decoding: text, as: UTF8.self), version: "\(last.number)")
    }

    package func storeRunState(_ text: String, replacing version: String?) async throws -> String? {
        let present = try await loadRunState()
        // Another version normally means a write conflict. But the same text means that our earlier write succeeded,
        // and only its response was lost.
        if present?.version != version { return present?.text == text ? present?.version : nil }
        let number = (version.flatMap { Int($0) } ?? 0) + 1
        let config = JSONValue.object([
            "Name": .string("\(Self.runStateName).\(number)"), "Labels": .object([:]),
            "Data": .string(Data(text.utf8).base64EncodedString()),
        ])
        let answer = try await api.exchange(.POST, "/configs/create", try config.data)
        if answer.status == 409 { return nil }
        guard answer.isSuccess else {
            throw ClusterAPIError.unexpected("cannot store the run state: \(answer.message)")
        }
        for old in try await storedRunStates() where old.number < number {
            _ = try await api.exchange(.DELETE, "/configs/\(old.config["ID"].text)")
        }
        return "\(number)"
    }

    /// The stored states of the run, oldest first. There is more than one only between writing a new state and deleting
    /// the old one.
    private func storedRunStates() async throws -> [(number: Int, config: JSONValue)] {
        let prefix = "\(Self.runStateName)."
        return try await list("/configs", where: ["name": [prefix]]).compactMap { config in
            let name = config["Spec"]["Name"].text
            guard name.hasPrefix(prefix), let number = Int(name.dropFirst(prefix.count)) else { return nil }
            return (number, config)
        }.sorted { $0.number < $1.number }
    }
}
