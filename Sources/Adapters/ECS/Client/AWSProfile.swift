import BackendAPI
import Foundation
import Support

/// A named profile from `~/.aws/config` and `~/.aws/credentials`.
package struct AWSProfile: Hashable, Sendable {
    package let name: String
    private let values: [String: String]

    package subscript(key: String) -> String? { values[key] }
    /// Reads the named profile from the AWS config file and the AWS credentials file. Nil if neither file has this
    /// profile.
    package init?(_ name: String, environment: [String: String], home: String) throws {
        let config = try Self.text(of: environment["AWS_CONFIG_FILE"] ?? "\(home)/.aws/config")
        let keys = try Self.text(of: environment["AWS_SHARED_CREDENTIALS_FILE"] ?? "\(home)/.aws/credentials")
        self.init(name, config: config, credentials: keys)
    }

    /// Returns the AWS profile. The name comes from the settings, then from the environment, and is otherwise
    /// `default`.
    ///
    /// - Throws: `ClusterAPIError.refused` if the named profile does not exist. The AWS CLI fails too. A fallback to
    ///   other credentials could use the wrong account.
    package static func chosen(
        _ name: String?,
        environment: [String: String],
        home: String
    ) throws -> AWSProfile? {
        let variable = ["AWS_PROFILE", "AWS_DEFAULT_PROFILE"].first { environment[$0]?.isEmpty == false }
        let named = name ?? variable.flatMap { environment[$0] }
        if let profile = try AWSProfile(named ?? "default", environment: environment, home: home) { return profile }
        // The profile does not exist. If an environment variable named it, `AWS_ACCESS_KEY_ID` takes precedence. So
        // with that key set, this is no error.
        guard let named, name != nil || environment["AWS_ACCESS_KEY_ID"] == nil else { return nil }
        throw ClusterAPIError.refused(
            "\(name == nil ? variable ?? "" : "ecs.profile"): profile \u{201C}\(named)\u{201D} not found in ~/.aws; "
                + "list the available profiles with `aws configure list-profiles`"
        )
    }

    /// Parses a profile from the texts of the AWS config and credentials files. Values in `credentials` take
    /// precedence. Nil if neither has the profile.
    package init?(_ name: String, config: String, credentials: String) {
        let described = Self.section(
            name == "default" ? ["default", "profile default"] : ["profile \(name)"],
            of: config
        )
        let keys = Self.section([name], of: credentials)
        if described == nil, keys == nil { return nil }
        self.name = name
        values = (described ?? [:]).merging(keys ?? [:]) { $1 }
    }

    private static func text(of path: String) throws -> String {
        try UserSpecifiedFileReader.contents(of: path).map { String(decoding: $0, as: UTF8.self) } ?? ""
    }

    private static func section(_ names: [String], of text: String) -> [String: String]? {
        var found: [String: String]?
        var isInside = false
        for line in text.split(whereSeparator: \.isNewline) {
            let plain = line.trimmingCharacters(in: .whitespaces)
            if plain.hasPrefix("[") {
                let title = plain.dropFirst().prefix { $0 != "]" }.split(separator: " ").joined(separator: " ")
                isInside = names.contains(title)
                if isInside { found = found ?? [:] }
                // Skip comments and indented lines. An indented line is not a setting of the profile, but continues the
                // setting above it.
            } else if isInside, !plain.hasPrefix("#"), !plain.hasPrefix(";"), line.first?.isWhitespace == false {
                let parts = plain.split(separator: "=", maxSplits: 1).map { $0.trimmingCharacters(in: .whitespaces) }
                if parts.count == 2 { found?[parts[0]] = parts[1] }
            }
        }
        return found
    }

    /// True if the profile's keys come from a role, SSO or a login, and are not stored in the AWS config or credentials
    /// file.
    var needsLogin: Bool {
        ["role_arn", "sso_session", "sso_start_url", "login_session", "web_identity_token_file"].contains {
            values[$0] != nil
        }
    }
}
