import ClusterModel
import Support

/// Parses the entries of `objectives`.
enum SLOSettingsReader {
    static func entry(_ node: YAMLValueWithLocation) -> SLOSettings? {
        guard let keys = node.fields() else { return nil }
        let selector = keys["selector"].map(selector)
        let isBySelector = selector != nil && keys["workload"] == nil
        let workload = isBySelector ? GlobPattern("*/*") : keys.required("workload").flatMap(workload)
        let availability = keys.required("availability").flatMap(availability)
        let window = keys["window"].flatMap(wholeDays)
        let maintenance = keys["maintenance"]?.choice(SLOSettings.PlannedDowntimePolicy.self)
        let appliesTo = keys["appliesTo"]?.choice(SLOSettings.AppliesTo.self)
        let displayName = keys["name"]?.singleLine("the objective name")
        guard let workload, let availability else { return nil }
        var objective = SLOSettings(workload: workload, availability: availability)
        if let selector {
            guard let selector else { return nil }
            objective.selector = selector.value
            objective.selectorText = selector.text
        }
        if let window { objective.window = window }
        if let maintenance { objective.maintenance = maintenance }
        if let appliesTo { objective.appliesTo = appliesTo }
        objective.displayName = displayName
        return objective
    }

    private static func workload(_ node: YAMLValueWithLocation) -> GlobPattern? {
        guard let text = node.singleLine("the workload") else { return nil }
        guard text.split(separator: "/", omittingEmptySubsequences: false).count == 2, !text.hasSuffix("/") else {
            return node.reportProblem(
                "`\(text)` is not a valid workload name",
                fix: "use `NAMESPACE/NAME`, such as `shop/web` or `shop/*`"
            )
        }
        return GlobPattern(text)
    }

    private static func selector(_ node: YAMLValueWithLocation) -> (value: LabelSelector, text: String)? {
        guard let text = node.singleLine("the selector") else { return nil }
        guard let value = LabelSelector(text: text) else {
            return node.reportProblem("`\(text)` is not a label selector", fix: "use the form `tier=gold,!test`")
        }
        return (value, text)
    }

    private static func availability(_ node: YAMLValueWithLocation) -> Double? {
        guard let text = node.singleLine("the availability") else { return nil }
        guard let percent: Double = Percentage.parse(text), percent > 0, percent < 100 else {
            return node.reportProblem(
                "`\(text)` is not a valid availability",
                fix: "use a percentage above 0 and below 100, such as `99.95%`"
            )
        }
        return percent / 100
    }

    private static func wholeDays(_ node: YAMLValueWithLocation) -> Duration? {
        guard let length = node.duration(in: .seconds(86_400)...SLOSettings.maxWindow) else { return nil }
        guard length.milliseconds.isMultiple(of: 86_400_000) else {
            return node.reportProblem("must be a whole number of days", fix: "use a value such as `30d`")
        }
        return length
    }
}
