package import ClusterModel

extension LocalizableMessage {
    /// Rebuilds a message from its plain text in a plan file. Plain text does not show which parts are names or
    /// commands. So this marks each word in `names`, and a final command such as `kubectl …`.
    package init(stored text: String, naming names: [String]) {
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
            let core = String(word.prefix { !Self.trailingPunctuation.contains($0) })
            if index > 0 { self += " " }
            if names.contains(core) { self += "\(core)" }
            self += LocalizableMessage(String(names.contains(core) ? word.dropFirst(core.count) : word))
        }
    }

    /// The characters that can directly follow an object name in a message.
    private static let trailingPunctuation: Set<Character> = [",", ":", ";", ")"]
}
