import Foundation

/// Applies and reverts temporary changes to a service. Evenkeel uses these changes to move the service's tasks off a
/// host.
///
/// Each change is recorded in a service label. So Evenkeel can still find and revert the change after a run was killed.
/// Changing a service label restarts no task. The changes for different hosts are independent of each other.
enum TemporaryServiceChange {
    /// The prefix of a service label. The label records that the service's tasks must leave a host; the host's ID
    /// follows the prefix. The label's value names the run or the manual drain that set the label.
    static let excludeLabel = "evenkeel.away-from."
    /// The prefix of a service label. The label records that the service's task must restart on the same host after the
    /// maintenance. The host's ID follows the prefix.
    static let pinLabel = "evenkeel.returns-to."
    /// The service label in which Evenkeel saves the service's original `UpdateConfig`, to restore it after the tasks
    /// have moved.
    static let updateLabel = "evenkeel.update-config"

    static func isApplied(on spec: JSONValue) -> Bool {
        spec["Labels"].members.keys.contains { $0.hasPrefix(excludeLabel) || $0.hasPrefix(pinLabel) }
    }

    /// Finds the service's labels that have the key prefix `label`. The rest of each key is a host ID. Returns a
    /// dictionary from the host ID to the run that set the label.
    static func hosts(_ label: String, on spec: JSONValue) -> [String: String] {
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
        // An earlier drain that was killed may have left its constraint for this host. Remove that constraint first, so
        // that it is not added twice.
        var spec = try recording(try reverting(spec, excludeLabel, host) ?? spec, excludeLabel + host, owner)
        constrain(&spec) { $0 + ["node.id!=\(host)"] }
        spec["UpdateConfig"] = .object([
            "Parallelism": .integer(Int64(parallelism)), "Order": .string(strategy.rawValue), "Delay": .integer(0),
            "FailureAction": .string("pause"), "Monitor": .integer(5_000_000_000), "MaxFailureRatio": .integer(0),
        ])
        return spec
    }

    /// Pins the task to its host, so that it does not start elsewhere during the maintenance.
    static func pinning(_ spec: JSONValue, on host: String, for owner: String) throws -> JSONValue {
        var spec = try recording(spec, pinLabel + host, owner)
        constrain(&spec) { $0 + ["node.id==\(host)"] }
        return spec
    }

    /// Removes the temporary constraint and label that Evenkeel added to a service's spec for one host. Keeps those for
    /// other hosts.
    ///
    /// - Returns: the new spec. Nil if the service has no such label for this host.
    static func reverting(_ spec: JSONValue, _ label: String, _ host: String) throws -> JSONValue? {
        guard spec["Labels"][label + host] != .null else { return nil }
        var spec = spec
        spec["Labels"][label + host] = .null
        let entry = "node.id\(label == excludeLabel ? "!=" : "==")\(host)"
        constrain(&spec) { constraints in
            var constraints = constraints
            // Remove only the last matching constraint. The user may have set an identical constraint, and Evenkeel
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
