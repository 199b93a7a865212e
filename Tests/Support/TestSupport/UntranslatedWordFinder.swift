import Foundation

/// Finds untranslated English words in an HTML page.
package enum UntranslatedWordFinder {
    /// Words that are the same in every language of the pages.
    private static let common: Set<String> = [
        "API", "CPU", "CSV", "DaemonSet", "Deployment", "Evenkeel", "HTML", "JSON", "MTTR", "NotReady", "PDB",
        "PodDisruptionBudget", "Ready", "StatefulSet",
        "UTC",
    ]

    /// The English words that a reader of a Korean page would see or hear. Ignores `names`, and text marked with
    /// `translate="no"`.
    package static func english(in page: String, names: Set<String> = []) -> [String] {
        var text = page.replacing(/<(script|style)[^>]*>[\s\S]*?<\/\1>/, with: " ")
        text = text.replacing(/<(\w+)[^>]*translate="no"[^>]*>[^<]*<\/\1>/, with: " ")
        let labels = text.matches(of: /aria-label="([^"]*)"/).map { String($0.1) }
        let shown = text.replacing(/<text class="ink end"[^>]*>[^<]*<\/text>/, with: " ")
            .replacing(/<title>[^<]*<\/title>/, with: " ").replacing(/<[^>]*>/, with: " ")
        return (labels + [shown]).flatMap { $0.matches(of: /[A-Za-z]{3,}/).map { String($0.0) } }
            .filter { !common.contains($0) && !names.contains($0) }
    }
}
