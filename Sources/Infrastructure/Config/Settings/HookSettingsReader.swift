/// Turns the entries of `hooks` into values.
enum HookSettingsReader {
    static func hook(_ place: LocatedYAML) -> HookSettings? {
        guard let keys = place.mapping(keys: SettingsSection.hook.keys) else { return nil }
        let moments = keys.required("on")?.choices(of: "moments", HookSettings.Trigger.self)
        let webhook = keys["webhook"].flatMap(GateSettingsReader.url).map { HookSettings.Target.webhook($0) }
        let command = keys["command"]?.text().map { HookSettings.Target.command($0) }
        guard let moments, let target = webhook ?? command, webhook == nil || command == nil else {
            return moments == nil ? nil : place.complain("a hook has either `webhook` or `command`")
        }
        var hook = HookSettings(moments: Set(moments), target: target)
        if let body = keys["body"] {
            guard let template = template(body) else { return nil }
            hook.body = template
        }
        if let timeout = keys["timeout"]?.duration() { hook.timeout = timeout }
        if let retries = keys["retries"]?.integer(in: 0...20) { hook.retries = retries }
        return hook
    }

    /// Nil where a part of it is wrong.
    private static func template(_ place: LocatedYAML) -> HookTemplate? {
        if place.isList {
            let items = place.items(of: "values")?.map(template) ?? []
            return items.contains(nil) ? nil : .list(items.compactMap(\.self))
        }
        guard place.written != nil else { return object(place) }
        return scalar(place)
    }

    private static func object(_ place: LocatedYAML) -> HookTemplate? {
        if place.hasMappingAsKey {
            return place.complain("YAML takes `{{…}}` for a mapping here", fix: "put the text in quotes")
        }
        guard let entries = place.mapping(of: "the receiver's keys")?.entries else { return nil }
        let values = entries.map { ($0.name, template($0.value)) }
        if values.contains(where: { $0.1 == nil }) { return nil }
        return .object(Dictionary(values.compactMap { key, value in value.map { (key, $0) } }) { first, _ in first })
    }

    /// As YAML's core schema has it: only what stands without quotes may be something else than text.
    private static func scalar(_ place: LocatedYAML) -> HookTemplate? {
        if place.isNull { return .null }
        guard let text = place.text() else { return nil }
        if place.isPlain {
            if let value = Int(text) { return .integer(value) }
            if let value = Double(text), value.isFinite { return .number(value) }
            if ["true", "false"].contains(text) { return .boolean(text == "true") }
        }
        for part in HookTemplate.parts(of: text) where part.isPlace && !HookTemplate.places.contains(part.text) {
            let nearest = SpellingSuggestion.nearest(to: part.text, in: HookTemplate.places).map {
                "did you mean `{{\($0)}}`?"
            }
            let fix = nearest ?? "known here: \(HookTemplate.places.joined(separator: ", "))"
            return place.complain("a message has no `\(part.text)`", fix: fix)
        }
        return .text(text)
    }
}
