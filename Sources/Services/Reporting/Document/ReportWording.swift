import Availability

/// Puts the fixed texts of a page into a language, and into the words of an orchestrator.
struct ReportWording: Sendable {
    let language: ReportLanguage
    private let replacements: [(kubernetes: String, own: String)]

    init(_ language: ReportLanguage, _ orchestrator: Orchestrator = .kubernetes) {
        self.language = language
        replacements = orchestrator == .kubernetes ? [] : Self.replacements(language, orchestrator)
    }

    /// Translates a fixed text. The text must not contain names, which could be changed too.
    func text(_ english: String) -> String {
        inOwnWords(koreanTemplate(english) ?? language.localize(english))
    }

    /// Translates a fixed text, and fills each `…` with one of `parts`.
    ///
    /// - Parameter escape: prepares the fixed text for the output format. The parts are inserted as they are. A
    ///   translation can use more parts than the English text has.
    func text(_ english: String, _ parts: [String], escape: (String) -> String) -> String {
        if parts.isEmpty { return escape(text(english)) }
        guard let korean = koreanTemplate(english) else {
            let pieces = inOwnWords(english).split(separator: "…", omittingEmptySubsequences: false)
            return zip(pieces, Array(parts.prefix(pieces.count - 1)) + [""]).map { escape(String($0)) + $1 }.joined()
        }
        return MessageTemplate.fill(inOwnWords(korean), with: parts, escape: escape)
    }

    func text(of number: ReportNumberWithFormat) -> String {
        number.text.map(language.duration) ?? text(number.missingText)
    }

    /// Replaces words of Kubernetes, such as "pod", in a text that contains no names.
    func inOwnWords(_ text: String) -> String {
        replacements.reduce(text) { $0.replacing($1.kubernetes, with: $1.own) }
    }

    private func koreanTemplate(_ english: String) -> String? {
        guard language == .ko else { return nil }
        return TranslationCatalog.korean[.report][english] ?? TranslationCatalog.korean[.page][english]
    }

    private static func replacements(
        _ language: ReportLanguage,
        _ orchestrator: Orchestrator
    ) -> [(kubernetes: String, own: String)] {
        let hasContainers = orchestrator == .compose
        if language == .ko {
            // All these words end in a vowel, so the particles after them stay right.
            return [
                ("워크로드", "서비스"), ("노드", "호스트"), ("파드", hasContainers ? "컨테이너" : "태스크"), ("NotReady", "장애"),
                ("PDB", "제한"),
            ]
        }
        let words: [(String, String)] = [
            ("workload", "service"), ("node", "host"), ("pod", hasContainers ? "container" : "task"),
            ("below budget", "below limit"), ("a budget", "a limit"), ("any budget", "any limit"),
        ]
        func capitalized(_ word: String) -> String { word.prefix(1).uppercased() + word.dropFirst() }
        var all: [(kubernetes: String, own: String)] = [
            ("PodDisruptionBudget", "limit"), ("Budget", "Limit"), ("NotReady", "down"), ("Not Ready", "Down"),
            ("NOT READY", "DOWN"), ("BELOW PDB", "BELOW LIMIT"), ("Below PDB", "Below limit"),
            ("below their PDB", "below limit"),
        ]
        for (word, own) in words {
            all += [(word, own), (capitalized(word), capitalized(own)), (word.uppercased(), own.uppercased())]
        }
        return all
    }
}
