import Foundation

/// The URL, options and environment for running Git against a remote. Passwords go into the environment, because all
/// local users can read process arguments.
struct GitRemote {
    /// The URL without user name and password.
    private(set) var url: String
    /// The options that come before the Git subcommand.
    let options: [String]
    private(set) var variables: [String: String]

    /// A Git credential helper (gitcredentials(7)) that reads the user name and password from environment variables.
    private static let credentialHelper =
        #"!f() { test "$1" != get || printf 'username=%s\npassword=%s\n' "$EVENKEEL_USER" "$EVENKEEL_PASSWORD"; }; f"#

    init(_ rawURL: String) {
        // Do not let `git gc` run in the background. The agent removes leftover Git lock files at its next poll, and
        // `git gc` could still be using them.
        var settings = ["core.hooksPath=/dev/null", "gc.autoDetach=false"]
        (url, variables) = (rawURL, [:])
        if var parts = URLComponents(string: rawURL), ["http", "https"].contains(parts.scheme), let user = parts.user {
            variables = ["EVENKEEL_USER": user, "EVENKEEL_PASSWORD": parts.password ?? ""]
            if parts.password == nil {
                // The URL has a user name but no password. The name might be an access token. Or one of the user's
                // credential helpers knows the password. Git asks those helpers before Evenkeel's helper, so both cases
                // work.
                variables.merge(Self.setting("credential.username", user)) { $1 }
            } else {
                // An empty value disables the Git credential helpers that are configured on this computer.
                settings.append("credential.helper=")
            }
            settings.append("credential.helper=\(Self.credentialHelper)")
            (parts.user, parts.password) = (nil, nil)
            url = parts.string ?? rawURL
        }
        options = settings.flatMap { ["-c", $0] }
    }

    /// Adds a Git setting through the environment, after any existing ones (git-config(1), since Git 2.31).
    private static func setting(_ key: String, _ value: String) -> [String: String] {
        let index = ProcessInfo.processInfo.environment["GIT_CONFIG_COUNT"].flatMap { Int($0) } ?? 0
        return ["GIT_CONFIG_COUNT": "\(index + 1)", "GIT_CONFIG_KEY_\(index)": key, "GIT_CONFIG_VALUE_\(index)": value]
    }
}
