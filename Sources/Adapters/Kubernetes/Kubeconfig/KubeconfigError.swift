import Support

/// The reason why a kubeconfig cannot be used.
package enum KubeconfigError: Error, Hashable, Sendable {
    case missing(String)
    /// The kubeconfig itself cannot be read, or is too large. `why` begins with its path.
    case unreadableFile(why: String)
    case invalid(String, why: String)
    case noCurrentContext(String, known: [String])
    case unknown(String, kind: String, name: String, known: [String])
    /// The kubeconfig uses a feature that Evenkeel does not support. `what` names the feature, and `instead` names a
    /// supported alternative.
    case unsupported(String, what: String, instead: String = "a client certificate or a token")
    case unreadable(String, file: String)
    /// A kubeconfig from another machine refers to a file, a program or a proxy that is only available there.
    case notSelfContained(String, what: String)

    static func summary(of error: any Error) -> String {
        if case DecodingError.keyNotFound(let key, _) = error { return "\(key.stringValue) is missing" }
        if let error = error as? YAMLSyntaxError {
            return error.line.map { "line \($0): \(error.problem)" } ?? error.problem
        }
        return "not a kubeconfig"
    }
}

extension KubeconfigError: CustomStringConvertible {
    package var description: String {
        switch self {
        case .missing(let path): "kubeconfig \(path) not found; specify one with --kubeconfig or $KUBECONFIG"
        case .unreadableFile(let why): why
        case .invalid(let path, let why): "\(path): \(why); check that kubectl accepts this file as a kubeconfig"
        case .noCurrentContext(let path, let known):
            "\(path): current-context is not set; choose a context with --context (available: \(Self.list(known)))"
        case .unknown(let path, let kind, let name, let known):
            "\(path): \(kind) \u{201C}\(name)\u{201D} not found (available: \(Self.list(known)))"
        case .unsupported(let path, let what, let instead): "\(path): \(what) is not supported; use \(instead)"
        case .unreadable(let path, let file):
            "\(path): cannot read the referenced file \(file); check that it exists and is readable"
        case .notSelfContained(let path, let what):
            "\(path) refers to \(what), but a kubeconfig read over SSH must be self-contained: use the output of "
                + "`kubectl config view --raw --flatten`"
        }
    }

    private static func list(_ names: [String]) -> String {
        names.isEmpty ? "none" : names.joined(separator: ", ")
    }
}
