import Foundation

/// What a run changes on a service so that its tasks leave a host, and how it takes that back.
///
/// All of it is noted in the labels of the service, which restart nothing: a run that was killed finds it there. What is
/// lent for one host is lent apart from what is lent for another.
enum TemporaryServiceChange {
    /// Before the id of a host that the tasks are to leave; the value is the run, or the drain by hand.
    static let excludeLabel = "evenkeel.away-from."
    /// Before the id of a host that the task is to come back to.
    static let pinLabel = "evenkeel.returns-to."
    /// The service's own way of updates, as it is to be again.
    static let updateLabel = "evenkeel.update-config"

    static func isApplied(on spec: JSONValue) -> Bool {
        spec["Labels"].members.keys.contains { $0.hasPrefix(excludeLabel) || $0.hasPrefix(pinLabel) }
    }

    /// The hosts that are noted under a label, each with the run that did it.
    static func hosts(_ label: String, on spec: JSONValue) -> [String: String] {
        spec["Labels"].labels.reduce(into: [:]) { hosts, entry in
            if entry.key.hasPrefix(label) { hosts[String(entry.key.dropFirst(label.count))] = entry.value }
        }
    }

    /// Sends the tasks away from a host: only those there count as outdated.
    static func excluding(
        _ spec: JSONValue,
        host: String,
        for owner: String,
        by strategy: TaskMoveStrategy,
        parallelism: Int
    ) throws -> JSONValue {
        // A drain that has died may have lent the same.
        var spec = try recording(try reverting(spec, excludeLabel, host) ?? spec, excludeLabel + host, owner)
        constrain(&spec) { $0 + ["node.id!=\(host)"] }
        spec["UpdateConfig"] = .object([
            "Parallelism": .integer(Int64(parallelism)), "Order": .string(strategy.rawValue), "Delay": .integer(0),
            "FailureAction": .string("pause"), "Monitor": .integer(5_000_000_000), "MaxFailureRatio": .integer(0),
        ])
        return spec
    }

    /// Keeps the task from starting on another host while its own is out.
    static func pinning(_ spec: JSONValue, on host: String, for owner: String) throws -> JSONValue {
        var spec = try recording(spec, pinLabel + host, owner)
        constrain(&spec) { $0 + ["node.id==\(host)"] }
        return spec
    }

    /// The service as it was, but for what is lent for other hosts.
    ///
    /// - Returns: nil where nothing is noted under the label for this host.
    static func reverting(_ spec: JSONValue, _ label: String, _ host: String) throws -> JSONValue? {
        guard spec["Labels"][label + host] != .null else { return nil }
        var spec = spec
        spec["Labels"][label + host] = .null
        let entry = "node.id\(label == excludeLabel ? "!=" : "==")\(host)"
        constrain(&spec) { constraints in
            var constraints = constraints
            // The last is ours, where people have the same.
            if let index = constraints.lastIndex(of: entry) { constraints.remove(at: index) }
            return constraints
        }
        if !isApplied(on: spec) {
            let original = spec["Labels"][updateLabel].text
            spec["UpdateConfig"] = original.isEmpty ? .null : try JSONValue(Data(original.utf8))
            spec["Labels"][updateLabel] = .null
        }
        return spec
    }

    private static func recording(_ spec: JSONValue, _ label: String, _ owner: String) throws -> JSONValue {
        var spec = spec
        if !isApplied(on: spec) {
            let original = spec["UpdateConfig"]
            spec["Labels"][updateLabel] = .string(
                original == .null ? "" : String(decoding: try original.data, as: UTF8.self)
            )
        }
        spec["Labels"][label] = .string(owner)
        return spec
    }

    private static func constrain(_ spec: inout JSONValue, _ change: ([String]) -> [String]) {
        let constraints = change(spec["TaskTemplate"]["Placement"]["Constraints"].strings)
        spec["TaskTemplate"]["Placement"]["Constraints"] =
            constraints.isEmpty ? .null : .array(constraints.map { .string($0) })
    }
}
