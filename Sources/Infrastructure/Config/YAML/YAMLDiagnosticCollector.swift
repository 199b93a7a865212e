/// Collects the complaints about one file while it is read.
final class YAMLDiagnosticCollector {
    /// What a key without a value means.
    enum EmptyValuePolicy {
        /// A mistake: in a playbook an empty `run:` would skip work in silence.
        case refused
        /// The default, as if the key were not there.
        case absent
    }

    let file: String
    let emptyValue: EmptyValuePolicy
    private var diagnostics: [YAMLDiagnostic] = []

    init(file: String, emptyValue: EmptyValuePolicy) {
        self.file = file
        self.emptyValue = emptyValue
    }

    var isEmpty: Bool { diagnostics.isEmpty }

    func add(_ message: String, fix: String? = nil, path: String = "", line: Int, column: Int) {
        diagnostics.append(
            YAMLDiagnostic(file: file, line: line, column: column, path: path, message: message, fix: fix)
        )
    }

    /// Adds the complaints about an included file.
    func add(_ others: [YAMLDiagnostic]) { diagnostics += others }

    /// The finished value, or everything that was complained about.
    func finish<Value>(_ value: Value?) throws(YAMLValidationError) -> Value {
        guard diagnostics.isEmpty, let value else { throw YAMLValidationError(diagnostics) }
        return value
    }
}
