import CEmbeddedFiles
import Foundation
import Reporting
import Support

/// The entry of a finding's code in `docs/codes.json`, from which the manual's page is generated too.
struct FindingExplanation: Decodable {
    private struct Section: Decodable {
        let findings: [FindingExplanation]
    }

    /// A part in capitals stands for any text, as in `disk-full/FOLDER`.
    let codes: [String]
    private let meaning: String
    private let fix: String?
    let waiver: String?
    private let details: [String]?

    static let all: [FindingExplanation] = {
        do {
            let data = Data(String(cString: embedded_codes_json).utf8)
            return try JSONDecoder().decode([Section].self, from: data).flatMap(\.findings)
        } catch {
            fatalError(
                """
                this build of Evenkeel is broken, because its built-in list of finding codes cannot be parsed (\(error)); \
                reinstall Evenkeel
                """
            )
        }
    }()

    /// Returns the entries that name the code most exactly. Several checks can have the same code.
    static func matching(_ code: String) -> [FindingExplanation] {
        let scores = all.map { row in row.codes.compactMap { matchedLength(of: $0, in: code) }.max() }
        guard let best = scores.compactMap(\.self).max() else { return [] }
        return zip(all, scores).filter { $0.1 == best }.map(\.0)
    }

    func lines(width: Int) -> [String] {
        let labelled = [("Meaning", meaning), ("What to do", fix), ("Waiver", waiver)].compactMap { label, text in
            text.map { "\(label): \($0)" }
        }
        return TextWrapper.lines(codes.joined(separator: ", "), width: width)
            + (labelled + (details ?? [])).flatMap {
                TextWrapper.lines(plainText($0), width: width, first: "    ", rest: "      ")
            }
    }

    /// Returns the number of fixed characters in the pattern, or nil if the code does not match it.
    private static func matchedLength(of pattern: String, in code: String) -> Int? {
        let wildcards = pattern.split(separator: "/").map { $0.allSatisfy(\.isUppercase) ? "*" : $0 }
            .joined(separator: "/")
        return GlobPattern(wildcards).matches(code) ? wildcards.count { $0 != "*" } : nil
    }

    /// A link keeps its text, and names the page that it leads to.
    private func plainText(_ markdown: String) -> String {
        markdown.replacing("**", with: "").replacing(/\[([^\[\]]+)\]\(([^)#]*)[^)]*\)/) { link in
            link.2.isEmpty ? String(link.1) : "\(link.1) (\(link.2.contains("://") ? "" : "docs/")\(link.2))"
        }
    }
}
