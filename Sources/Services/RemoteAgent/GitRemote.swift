import Foundation

/// How Git is told of a repository. Everybody on a machine can read the arguments of its processes, so a password or token in
/// the URL goes into Git's environment, which only its own user can read.
struct GitRemote {
    /// Without a user or a password.
    private(set) var url: String
    /// What `git` gets before its command.
    let options: [String]
    private(set) var variables: [String: String]

    /// Answers as gitcredentials(7) asks for it.
    private static let credentialHelper =
        #"!f() { test "$1" != get || printf 'username=%s\npassword=%s\n' "$EVENKEEL_USER" "$EVENKEEL_PASSWORD"; }; f"#

    init(_ rawURL: String) {
        // A clean-up that Git leaves to the background would work on in the folder while the next look clears its locks.
        var settings = ["core.hooksPath=/dev/null", "gc.autoDetach=false"]
        (url, variables) = (rawURL, [:])
        if var parts = URLComponents(string: rawURL), ["http", "https"].contains(parts.scheme), let user = parts.user {
            variables = ["EVENKEEL_USER": user, "EVENKEEL_PASSWORD": parts.password ?? ""]
            if parts.password == nil {
                // The name is a token, or a user whose password one of the machine's own helpers has. Those are asked first.
                variables.merge(Self.setting("credential.username", user)) { $1 }
            } else {
                // The empty one forgets those that the machine's own settings name.
                settings.append("credential.helper=")
            }
            settings.append("credential.helper=\(Self.credentialHelper)")
            (parts.user, parts.password) = (nil, nil)
            url = parts.string ?? rawURL
        }
        options = settings.flatMap { ["-c", $0] }
    }

    /// A setting in the environment, after those that are there already (git-config(1), from Git 2.31 on).
    private static func setting(_ key: String, _ value: String) -> [String: String] {
        let index = ProcessInfo.processInfo.environment["GIT_CONFIG_COUNT"].flatMap { Int($0) } ?? 0
        return ["GIT_CONFIG_COUNT": "\(index + 1)", "GIT_CONFIG_KEY_\(index)": key, "GIT_CONFIG_VALUE_\(index)": value]
    }
}
