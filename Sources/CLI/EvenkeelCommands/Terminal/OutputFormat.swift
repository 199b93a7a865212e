/// The format of a result: text for people, or JSON for programs.
enum OutputFormat: String, CaseIterable, Sendable {
    case text, json
}
