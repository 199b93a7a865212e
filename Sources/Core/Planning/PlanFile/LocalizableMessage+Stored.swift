import ClusterModel

extension LocalizableMessage {
    /// Reads a sentence out of a plan file, which holds it in English: the names in it stand apart again, and so does the command at
    /// its end.
    ///
    /// - Parameter names: those that the sentence may have, each as a word of its own.
    init(stored text: String, naming names: [String]) {
        let starts = [": kubectl ", ": evenkeel ", ": sudo "].compactMap { text.firstRange(of: $0)?.lowerBound }
        guard let start = starts.min() else {
            self.init(text, naming: names)
            return
        }
        let command = LocalizableMessage(String(text[start...].dropFirst(2)), naming: names)
        self = "\(LocalizableMessage(String(text[..<start]), naming: names)): \(command: command)"
    }

    private init(_ text: String, naming names: [String]) {
        self.init("")
        for (index, word) in text.split(separator: " ", omittingEmptySubsequences: false).enumerated() {
            let core = String(word.prefix { !Self.ends.contains($0) })
            if index > 0 { self += " " }
            if names.contains(core) { self += "\(core)" }
            self += LocalizableMessage(String(names.contains(core) ? word.dropFirst(core.count) : word))
        }
    }

    /// What may follow a name.
    private static let ends: Set<Character> = [",", ":", ";", ")"]
}
