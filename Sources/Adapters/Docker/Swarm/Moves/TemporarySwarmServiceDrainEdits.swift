import Foundation

/// The temporary changes to a service that move its tasks off a host.
///
/// A service label records each change, so Evenkeel can revert it even after a run was killed. Changing a label
/// restarts no task.
enum TemporarySwarmServiceDrainEdits {
    /// The service label `evenkeel.away-from.HOST-ID` means that the service's tasks must leave that host. Its value
    /// names the run or manual drain.
    static let excludeLabelPrefix = "evenkeel.away-from."
    /// The prefix of the service label `evenkeel.returns-to.HOST_ID`. The service's task must restart on that host
    /// after the maintenance.
    static let pinLabelPrefix = "evenkeel.returns-to."
    /// The service label in which Evenkeel saves the service's original `UpdateConfig`, to restore it after the tasks
    /// have moved.
    static let updateLabel = "evenkeel.update-config"

    static func isApplied(on spec: JSONValue) -> Bool {
        spec["Labels"].members.keys.contains { $0.hasPrefix(excludeLabelPrefix) || $0.hasPrefix(pinLabelPrefix) }
    }

    /// Reads the service's labels with the prefix `label`. Returns the run that set each label, by host ID.
    static func ownersByHost(_ label: String, on spec: JSONValue) -> [String: String] {
        spec["Labels"].labels.reduce(into: [:]) { hosts, entry in
            if entry.key.hasPrefix(label) { hosts[String(entry.key.dropFirst(label.count))] = entry.value }
        }
    }

    /// Adds a constraint that excludes a host. The swarm then replaces only the tasks on that host.
    static func excluding(
        _ spec: JSONValue,
        host: String,
        for owner: String,
        by strategy: TaskMoveStrategy,
        parallelism: Int
    ) throws -> JSONValue {
        // An earlier drain that was killed might have left its constraint for this host. Remove that constraint first,
        // so that it is not added twice.
        var spec = try recording(
            try reverting(spec, excludeLabelPrefix, host) ?? spec,
            excludeLabelPrefix + host,
            owner
        )
        constrain(&spec) { $0 + ["node.id!=\(host)"] }
        spec["UpdateConfig"] = .object([
            "Parallelism": .integer(Int64(parallelism)), "Order": .string(strategy.rawValue), "Delay": .integer(0),
            "FailureAction": .string("pause"), "Monitor": .integer(5_000_000_000), "MaxFailureRatio": .integer(0),
        ])
        return spec
    }

    /// Pins the task to its host, so that it does not start elsewhere during the maintenance.
    static func pinning(_ spec: JSONValue, on host: String, for owner: String) throws -> JSONValue {
        var spec = try recording(spec, pinLabelPrefix + host, owner)
        constrain(&spec) { $0 + ["node.id==\(host)"] }
        return spec
    }

    /// Removes Evenkeel's temporary constraint and label for one host. Nil if the spec has no such label.
    static func reverting(_ spec: JSONValue, _ label: String, _ host: String) throws -> JSONValue? {
        guard spec["Labels"][label + host] != .null else { return nil }
        var spec = spec
        spec["Labels"][label + host] = .null
        let entry = "node.id\(label == excludeLabelPrefix ? "!=" : "==")\(host)"
        constrain(&spec) { constraints in
            var constraints = constraints
            // Remove only the last matching constraint. The user might have set an identical constraint, and Evenkeel
            // always appends its own constraint at the end.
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
