extension HealthGateSettings {
    /// The condition that a gate checks. A gate is a health check that must pass before a run continues.
    package enum Kind: Hashable, Sendable {
        /// The URL answers with a status from 200 to 399.
        case http(String)
        /// `HOST:PORT` accepts a connection.
        case tcp(host: String, port: Int)
        /// Every value of the query result is within the limits. `server` is the URL of Prometheus.
        case prometheus(query: String, server: String, below: Double?, above: Double?)
        /// The command exits with 0. It runs in `/bin/sh`.
        case command(String)
        /// Every control-plane node is Ready.
        case controlPlane
        /// Every workload has all of its pods Ready.
        case workloads
        /// A person has approved by creating this file.
        case approval(file: String)
        /// The error budget burn rate of the SLO `name` is less than `below`, measured over the period `over`.
        case objective(name: String, below: Double, over: Duration)
    }
}

/// Parses the kind of a health check in the `gates` section of the settings.
extension HealthGateSettingsReader {
    private static let kinds = [
        "http", "tcp", "prometheus", "command", "controlPlane", "workloads", "approval", "objective",
    ]

    /// For each YAML key, the kinds of health check that accept it: only `prometheus` accepts `server`. Keys that all
    /// kinds accept are not listed.
    private static let kindsByKey = [
        "server": ["prometheus"], "below": ["prometheus", "objective"], "above": ["prometheus"],
        "over": ["objective"], "via": ["http", "tcp", "prometheus", "command"],
    ]

    static func kind(_ keys: YAMLMapping, _ objectives: [String]?) -> HealthGateSettings.Kind? {
        let presentKinds = kinds.filter { keys[$0] != nil }
        guard presentKinds.count == 1, let kind = presentKinds.first, let value = keys[kind] else {
            return keys.node.reportProblem(
                "a gate must specify exactly one check type",
                fix: "use one of \(kinds.joined(separator: ", "))"
            )
        }
        for (key, owners) in kindsByKey.sorted(by: { $0.key < $1.key }) where !owners.contains(kind) {
            if let extra = keys[key] {
                return extra.reportProblem(
                    "this key applies only to gates of type \(SpellingSuggestion.list(owners, last: "or"))"
                )
            }
        }
        switch kind {
        case "http": return url(value).map { .http($0) }
        case "tcp": return address(value)
        case "prometheus": return prometheus(value, keys)
        case "command": return value.text().map { .command($0) }
        case "approval": return value.singleLine("the file").map { .approval(file: $0) }
        case "objective": return objective(value, keys, objectives)
        default:
            guard value.boolean() == true else { return value.reportProblem("expected true") }
            return kind == "workloads" ? .workloads : .controlPlane
        }
    }

    private static func prometheus(_ value: YAMLValueWithLocation, _ keys: YAMLMapping) -> HealthGateSettings.Kind? {
        guard let query = value.singleLine("the query"), let server = keys.required("server").flatMap(url) else {
            return nil
        }
        let below = keys["below"].flatMap(number)
        let above = keys["above"].flatMap(number)
        guard below != nil || above != nil else {
            return keys.node.reportProblem("a Prometheus gate needs a threshold: set `below` or `above`")
        }
        return .prometheus(query: query, server: server, below: below, above: above)
    }

    private static func objective(
        _ value: YAMLValueWithLocation,
        _ keys: YAMLMapping,
        _ objectives: [String]?
    ) -> HealthGateSettings.Kind? {
        guard let name = value.singleLine("the objective") else { return nil }
        if let objectives, !objectives.contains(name) {
            let known = objectives.isEmpty ? "none are defined" : "defined: \(objectives.joined(separator: ", "))"
            return value.reportProblem("`objectives` has no entry named `\(name)`", fix: known)
        }
        let limit = keys["below"].map(number) ?? HealthGateSettings.defaultMaxBurnRate
        let time = keys["over"].map { $0.duration(in: .seconds(1)...SLOSettings.maxWindow) } ?? .seconds(3600)
        guard let limit, let time else { return nil }
        guard limit > 0 else {
            return keys["below"]?.reportProblem("a threshold of \(limit) would keep the gate closed forever")
        }
        return .objective(name: name, below: limit, over: time)
    }
}
