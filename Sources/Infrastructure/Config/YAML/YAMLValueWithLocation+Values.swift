import ClusterModel
import Yams

extension YAMLValueWithLocation {
    /// Reads a scalar as text, exactly as written. Numbers and Booleans are accepted too.
    func text() -> String? {
        guard case .scalar(let scalar) = node else {
            return reportProblem("expected a string, found \(valueDescription)")
        }
        let tag = scalar.tag.rawValue
        guard tag.isEmpty || tag.hasPrefix("tag:yaml.org,2002:") else {
            return reportProblem("`\(tag)` is parsed as a YAML tag", fix: "quote the value")
        }
        guard !scalar.string.unicodeScalars.contains("\0") else {
            return reportProblem("the value contains a NUL character")
        }
        return scalar.string
    }

    /// Reads a text that is not empty and has only one line.
    func singleLine(_ what: String) -> String? {
        guard let text = text() else { return nil }
        guard !text.allSatisfy(\.isWhitespace) else { return reportProblem("\(what) is empty") }
        guard !text.contains(where: \.isNewline) else { return reportProblem("\(what) must be a single line") }
        return text
    }

    func boolean() -> Bool? {
        switch scalarText?.lowercased() {
        case "true", "yes", "on": return true
        case "false", "no", "off": return false
        default: return reportProblem("expected true or false, found \(valueDescription)")
        }
    }

    func integer(in range: ClosedRange<Int>) -> Int? {
        guard let value = scalarText.flatMap({ Int($0) }) else {
            return reportProblem("expected an integer, found \(valueDescription)")
        }
        guard range.contains(value) else {
            return reportProblem("\(value) is out of range", fix: "\(range.lowerBound) to \(range.upperBound)")
        }
        return value
    }

    func duration(in range: ClosedRange<Duration> = .seconds(1)...DurationSyntax.maxDuration) -> Duration? {
        guard let scalarText, let value = DurationSyntax.parse(scalarText, in: .zero ... .seconds(Int.max)) else {
            let number = scalarText.flatMap { Int($0) }
            let units = range.lowerBound < .seconds(86_400) ? ["s", "m"] : ["d"]
            let fix =
                number.map { number in "add a unit: " + units.map { "`\(number)\($0)`" }.joined(separator: " or ") }
                ?? "use a value such as `90s`, `5m` or `1h30m`"
            return reportProblem("expected a duration, found \(valueDescription)", fix: fix)
        }
        guard range.contains(value) else {
            let limits = "\(DurationSyntax.format(range.lowerBound)) to \(DurationSyntax.format(range.upperBound))"
            return reportProblem("\(scalarText) is out of range", fix: limits)
        }
        return value
    }

    func durationOrZero() -> Duration? { duration(in: .zero...DurationSyntax.maxDuration) }

    func time() -> TypedTime? {
        singleLine("the date").flatMap {
            TypedTime($0) ?? reportProblem("invalid date", fix: "use the form \(TypedTime.examples)")
        }
    }

    /// Reads a whole number above 0, or a percentage above 0% and at most 100%.
    ///
    /// - Parameter orElse: A keyword that the caller also accepts for this value. It is used only in the error message.
    func countOrPercent(zeroMeans: String, orElse: String? = nil) -> CountOrPercent? {
        guard let scalarText, let value = CountOrPercent(scalarText) else {
            let fix = "use a value such as `2` or `10%`" + (orElse.map { ", or \($0)" } ?? "")
            return reportProblem("expected a number or a percentage, found \(valueDescription)", fix: fix)
        }
        switch value {
        case .count(0), .percent(0): return reportProblem(zeroMeans, fix: "use at least `1` or `1%`")
        case .percent(101...): return reportProblem("\(value) is more than 100%")
        default: return value
        }
    }

    /// Reads one of the raw values of an enum.
    func choice<Choice: CaseIterable & RawRepresentable>(_ type: Choice.Type) -> Choice?
    where Choice.RawValue == String {
        let allowed = type.allCases.map(\.rawValue)
        guard let scalarText, let value = type.init(rawValue: scalarText) else {
            let nearest = scalarText.flatMap { SpellingSuggestion.nearest(to: $0, in: allowed) }
            let fix = nearest.map { "did you mean `\($0)`?" }
            return reportProblem(
                "expected \(SpellingSuggestion.list(allowed, last: "or")), found \(valueDescription)",
                fix: fix
            )
        }
        return value
    }

    /// Reads a non-empty list of the raw values of an enum.
    func choices<Choice: CaseIterable & RawRepresentable>(of what: String, _ type: Choice.Type) -> [Choice]?
    where Choice.RawValue == String {
        guard let items = items(of: what) else { return nil }
        guard !items.isEmpty else {
            let allowed = SpellingSuggestion.list(type.allCases.map(\.rawValue), last: "or")
            return reportProblem("the list of \(what) is empty", fix: "list at least one of \(allowed)")
        }
        return items.compactMap { $0.choice(type) }
    }

    /// The items of a YAML list. Each item has its key path in the document, for error messages.
    ///
    /// A single value counts as a list of one, unless it is a text that could be meant as several, such as `a, b`.
    ///
    /// - Parameter mayHaveSpaces: true if one item can have spaces and commas.
    func items(of what: String, mayHaveSpaces: Bool = false) -> [YAMLValueWithLocation]? {
        if case .sequence(let sequence) = node {
            return sequence.enumerated().map {
                YAMLValueWithLocation(node: $1, path: "\(path)[\($0)]", report: report, schema: schema)
            }
        }
        if mayHaveSpaces || scalarText?.contains(where: { $0 == "," || $0.isWhitespace }) != true { return [self] }
        return reportProblem("expected a list of \(what), found \(valueDescription)", fix: "start each item with `- `")
    }

    /// Reads a list of maintenance windows.
    func windows(in localZone: LocalTimeZone) -> [MaintenanceWindowSettings]? {
        items(of: "windows", mayHaveSpaces: true)?.compactMap { $0.window(in: localZone) }
    }

    func playbookInputs() -> [String: String] {
        var inputs: [String: String] = [:]
        for input in mapping(of: "the playbook's inputs")?.entries ?? [] {
            inputs[input.name] = input.value.scalarText == "" ? "" : input.value.singleLine("the value")
        }
        return inputs
    }
}
