/// Whom a result is for: people, or programs.
enum OutputFormat: String, CaseIterable, Sendable {
    case text, json
}
