import ClusterModel

/// Parses the entries under `gates` in the settings: health checks that must pass before a run continues.
enum HealthGateSettingsReader {
    /// Parses one entry of `gates`: a health check that must pass before a run continues.
    ///
    /// - Parameter objectives: the names of the availability objectives (SLOs) in the settings. Nil if they could not
    ///   be read.
    static func gate(_ node: YAMLValueWithLocation, objectives: [String]?) -> HealthGateSettings? {
        guard let keys = node.fields() else { return nil }
        guard let name = keys.required("name")?.singleLine("the gate name"), let kind = kind(keys, objectives) else {
            return nil
        }
        var gate = HealthGateSettings(name: name, kind: kind)
        if let phases = keys["at"]?.choices(of: "places", HealthGateSettings.TimeOfCheck.self) {
            gate.phases = Set(phases)
        }
        let timeout = keys["timeout"].map { $0.duration() } ?? gate.timeout
        let stable = keys["stable"].map { $0.duration() } ?? gate.stableFor
        guard let timeout, let stable else { return nil }
        guard stable < timeout else {
            return keys["stable"]?.reportProblem(
                """
                `stable` must be shorter than the gate's `timeout` of \(DurationSyntax.format(timeout)), or the gate \
                can never open
                """,
                fix: "set a longer `timeout` on this gate"
            )
        }
        (gate.timeout, gate.stableFor) = (timeout, stable)
        gate.via = keys["via"]?.singleLine("the node")
        if gate.via == HealthGateSettings.currentNodePlaceholder, gate.phases != [.nodes] {
            return keys["via"]?.reportProblem(
                """
                `via` refers to the node under maintenance, so this gate must be checked only per node
                """,
                fix: "set `at: [nodes]`"
            )
        }
        return gate
    }

    static func url(_ value: YAMLValueWithLocation) -> String? {
        guard let text = value.singleLine("the URL") else { return nil }
        guard text.hasPrefix("http://") || text.hasPrefix("https://") else {
            return value.reportProblem("`\(text)` is not a URL", fix: "start the URL with http:// or https://")
        }
        return text
    }

    static func address(_ value: YAMLValueWithLocation) -> HealthGateSettings.Kind? {
        guard let text = value.singleLine("the address") else { return nil }
        let colon = text.lastIndex(of: ":")
        guard let colon, let port = Int(text[text.index(after: colon)...]), (1...65535).contains(port) else {
            return value.reportProblem("`\(text)` is not a valid TCP address", fix: "use host:port")
        }
        return .tcp(host: String(text[..<colon]), port: port)
    }

    static func number(_ value: YAMLValueWithLocation) -> Double? {
        guard let number = value.scalarText.flatMap({ Double($0) }) else {
            return value.reportProblem("expected a number, found \(value.valueDescription)")
        }
        return number
    }
}
