/// Parses the entries of `hooks`.
enum HookSettingsReader {
    static func hook(_ node: YAMLValueWithLocation) -> HookSettings? {
        guard let keys = node.fields() else { return nil }
        let triggers = keys.required("on")?.choices(of: "moments", HookSettings.Trigger.self)
        let webhook = keys["webhook"].flatMap(HealthGateSettingsReader.url).map {
            HookSettings.DeliveryMethod.webhook($0)
        }
        let command = keys["command"]?.text().map { HookSettings.DeliveryMethod.command($0) }
        guard let triggers, let target = webhook ?? command, webhook == nil || command == nil else {
            return triggers == nil ? nil : node.reportProblem("a hook needs exactly one of `webhook` and `command`")
        }
        var hook = HookSettings(triggers: Set(triggers), target: target)
        if let body = keys["body"] {
            guard let template = template(body) else { return nil }
            hook.body = template
        }
        if let timeout = keys["timeout"]?.duration() { hook.timeout = timeout }
        if let retries = keys["retries"]?.integer(in: 0...20) { hook.retries = retries }
        return hook
    }

    /// Parses the template for the JSON body of a notification. Nil if any part of the template is invalid.
    private static func template(_ node: YAMLValueWithLocation) -> HookPayloadTemplate? {
        if node.isList {
            let items = node.items(of: "values")?.map(template) ?? []
            return items.contains(nil) ? nil : .list(items.compactMap(\.self))
        }
        guard node.scalarText != nil else { return object(node) }
        return scalar(node)
    }

    private static func object(_ node: YAMLValueWithLocation) -> HookPayloadTemplate? {
        if node.hasMappingAsKey {
            return node.reportProblem("YAML parses `{{…}}` as a mapping here", fix: "quote the value")
        }
        guard let entries = node.mapping(of: "the fields of the payload")?.entries else { return nil }
        let values = entries.map { ($0.name, template($0.value)) }
        if values.contains(where: { $0.1 == nil }) { return nil }
        return .object(Dictionary(values.compactMap { key, value in value.map { (key, $0) } }) { first, _ in first })
    }

    /// Parses a single value in the template of a notification. As in YAML's core schema, only an unquoted value can be
    /// a number or a Boolean.
    private static func scalar(_ node: YAMLValueWithLocation) -> HookPayloadTemplate? {
        if node.isNull { return .null }
        guard let text = node.text() else { return nil }
        if node.isPlain {
            if let value = Int(text) { return .integer(value) }
            if let value = Double(text), value.isFinite { return .number(value) }
            if ["true", "false"].contains(text) { return .boolean(text == "true") }
        }
        for part in HookPayloadTemplate.parts(of: text)
        where part.isPlace && !HookPayloadTemplate.placeholders.contains(part.text) {
            let nearest = SpellingSuggestion.nearest(to: part.text, in: HookPayloadTemplate.placeholders).map {
                "did you mean `{{\($0)}}`?"
            }
            let fix = nearest ?? "valid placeholders: \(HookPayloadTemplate.placeholders.joined(separator: ", "))"
            return node.reportProblem("unknown placeholder `\(part.text)`", fix: fix)
        }
        return .text(text)
    }
}
