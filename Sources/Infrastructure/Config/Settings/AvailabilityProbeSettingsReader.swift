import ClusterModel

/// Parses the entries of `probes`.
enum AvailabilityProbeSettingsReader {
    private static let kinds = ["http", "tcp", "command", "prometheus"]

    static func entry(_ node: YAMLValueWithLocation) -> AvailabilityProbeSettings? {
        guard let keys = node.fields() else { return nil }
        let workload = keys.required("workload").flatMap(workload)
        guard let target = target(keys), let workload else { return nil }
        let isActive = AvailabilityProbeSettings(workload: workload, name: "", target: target.value).isSentByEvenkeel
        var probe = AvailabilityProbeSettings(
            workload: workload,
            name: keys["name"]?.singleLine("the probe name") ?? target.name,
            target: target.value,
            interval: isActive ? .seconds(1) : .seconds(15)
        )
        let intervals: ClosedRange<Duration> =
            isActive ? .milliseconds(100) ... .seconds(3600) : .seconds(1) ... .seconds(86_400)
        if let interval = keys["every"]?.duration(in: intervals) { probe.interval = interval }
        if let timeout = keys["timeout"]?.duration(in: .milliseconds(50) ... .seconds(60)) { probe.timeout = timeout }
        probe.via = keys["via"]?.singleLine("the node")
        if !isActive, let via = keys["via"] {
            return via.reportProblem("`via` does not apply to Prometheus, which is always queried directly")
        }
        return probe
    }

    private static func workload(_ node: YAMLValueWithLocation) -> String? {
        guard let text = node.singleLine("the workload") else { return nil }
        let parts = text.split(separator: "/", omittingEmptySubsequences: false)
        guard parts.count == 2, !parts.contains(where: \.isEmpty), !text.contains("*") else {
            return node.reportProblem(
                "`\(text)` is not a valid workload name",
                fix: "use `NAMESPACE/NAME`, such as `shop/web`"
            )
        }
        return text
    }

    private static func target(_ keys: YAMLMapping) -> (value: AvailabilityProbeSettings.ProbeMethod, name: String)? {
        let presentKinds = kinds.filter { keys[$0] != nil }
        guard presentKinds.count == 1, let kind = presentKinds.first, let value = keys[kind] else {
            return keys.node.reportProblem(
                "a probe must specify exactly one check type",
                fix: "use one of \(kinds.joined(separator: ", "))"
            )
        }
        for (key, owner) in [("status", "http"), ("body", "http"), ("server", "prometheus"), ("atLeast", "prometheus")]
        where keys[key] != nil && owner != kind {
            return keys[key]?.reportProblem("this key applies only to `\(owner)` probes")
        }
        switch kind {
        case "http":
            guard let url = HealthGateSettingsReader.url(value) else { return nil }
            let statuses = keys["status"].map(statuses) ?? 200...399
            return statuses.map { (.http(url: url, statuses: $0, body: keys["body"]?.text()), url.urlWithoutSecrets) }
        case "tcp":
            guard case .tcp(let host, let port)? = HealthGateSettingsReader.address(value) else { return nil }
            return (.tcp(host: host, port: port), "\(host):\(port)")
        case "prometheus": return prometheus(value, keys)
        default: return value.text().map { (.command($0), $0.split(separator: "\n").first.map(String.init) ?? $0) }
        }
    }

    private static func prometheus(
        _ value: YAMLValueWithLocation,
        _ keys: YAMLMapping
    ) -> (value: AvailabilityProbeSettings.ProbeMethod, name: String)? {
        guard let query = value.singleLine("the query") else { return nil }
        guard let server = keys.required("server").flatMap(HealthGateSettingsReader.url) else { return nil }
        let minimum = keys["atLeast"].map(HealthGateSettingsReader.number) ?? 1
        return minimum.map { (.prometheus(query: query, server: server, atLeast: $0), query) }
    }

    /// Parses a status or a range of statuses: `200` or `200-299`.
    private static func statuses(_ node: YAMLValueWithLocation) -> ClosedRange<Int>? {
        guard let text = node.singleLine("the status") else { return nil }
        let ends = text.split(separator: "-", omittingEmptySubsequences: false).map { Int($0) }
        guard (1...2).contains(ends.count), let low = ends[0], let high = ends[ends.count - 1],
            low <= high, (100...599).contains(low), (100...599).contains(high)
        else {
            return node.reportProblem("`\(text)` is not an HTTP status", fix: "use a value such as `200` or `200-399`")
        }
        return low...high
    }
}
