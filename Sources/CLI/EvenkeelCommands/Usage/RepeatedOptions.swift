/// Finds the values of a command line that a later value replaces. ArgumentParser drops them in silence.
enum RepeatedOptions {
    /// These options take `NAME=VALUE` several times, but only one value for each name.
    private static let optionsWithNames = ["--input", "--fault"]

    /// - Parameter arguments: a command line that is normalized, and that the parser has accepted.
    static func conflicts(in arguments: [String]) -> [String] {
        let words = Array(arguments.prefix { $0 != "--" })
        var values: [String: [String]] = [:]
        for (word, next) in zip(words, words.dropFirst() + [""]) {
            if let option = TypedOption(word) { values[option.name, default: []].append(option.value ?? next) }
        }
        let opposed = values.keys.sorted().filter { values["--no-\($0.dropFirst(2))"] != nil }
        var conflicts = opposed.map { "\($0) and --no-\($0.dropFirst(2)) cannot be used together: remove one of them" }
        let repeated = values.filter { Set($0.value).count > 1 }.sorted { $0.key < $1.key }
        if repeated.isEmpty { return conflicts }
        let options = TypedCommand(words).declaredArguments.filter { $0.kind == "option" && !$0.isRepeating }
        let singleOptions = options.compactMap(\.name) + ["--log-file"]
        // The values are not shown, because they can contain secrets.
        for (option, given) in repeated {
            if singleOptions.contains(option) {
                conflicts.append("\(option) was specified \(given.count) times: specify it only once")
            } else if optionsWithNames.contains(option) {
                let byName = Dictionary(grouping: Set(given)) { $0.prefix { $0 != "=" } }
                conflicts += byName.filter { $0.value.count > 1 }.keys.sorted().map {
                    "\(option) sets \($0) more than once: use one value"
                }
            }
        }
        return conflicts
    }
}
