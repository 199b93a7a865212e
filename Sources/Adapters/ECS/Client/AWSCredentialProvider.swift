import BackendAPI
import ClusterModel
package import Foundation
package import Support

/// Finds credentials in the standard AWS sources, and refreshes them before they expire.
package actor AWSCredentialProvider {
    /// Runs a shell command and returns its output.
    package typealias CommandRunner = @Sendable (_ command: String) async throws -> Data

    private let environment: [String: String]
    private let profile: AWSProfile?
    /// True if the user has explicitly chosen the AWS profile. The profile then takes precedence over access keys in
    /// environment variables.
    private let isProfileExplicit: Bool
    private let transport: any AWSTransport
    private let runCommand: CommandRunner
    private let time: any WallClock
    private var cached: AWSCredentials?

    private static let refreshMargin: Duration = .seconds(300)

    package init(
        environment: [String: String],
        profile: AWSProfile?,
        isProfileExplicit: Bool,
        transport: any AWSTransport,
        time: some WallClock,
        runCommand: @escaping CommandRunner
    ) {
        (self.environment, self.profile, self.isProfileExplicit) = (environment, profile, isProfileExplicit)
        (self.transport, self.time, self.runCommand) = (transport, time, runCommand)
    }

    /// Returns the cached AWS credentials, or finds new ones if the cached ones expire soon.
    ///
    /// - Throws: `ClusterAPIError.refused` if no credentials are found.
    func credentials() async throws -> AWSCredentials {
        if let cached, cached.expires.map({ time.now + Self.refreshMargin < $0 }) ?? true { return cached }
        let found = try await find()
        cached = found
        return found
    }

    /// Drops the cached credentials after AWS has rejected them.
    func invalidate() { cached = nil }

    private func find() async throws -> AWSCredentials {
        if !isProfileExplicit, let own = Self.keys(environment) { return own }
        if !isProfileExplicit, profile?["role_arn"] == nil, let own = try await webIdentityCredentials() { return own }
        if let profile, let own = try await credentials(of: profile) { return own }
        if let own = Self.keys(environment) { return own }
        if let own = try await containerCredentials() { return own }
        if let own = try await instanceCredentials() { return own }
        throw ClusterAPIError.refused(
            "no AWS credentials found: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or set ecs.profile"
        )
    }

    private static func keys(_ environment: [String: String]) -> AWSCredentials? {
        guard let id = environment["AWS_ACCESS_KEY_ID"], let secret = environment["AWS_SECRET_ACCESS_KEY"] else {
            return nil
        }
        return AWSCredentials(keyID: id, secret: secret, sessionToken: environment["AWS_SESSION_TOKEN"])
    }

    private func credentials(of profile: AWSProfile) async throws -> AWSCredentials? {
        if let id = profile["aws_access_key_id"], let secret = profile["aws_secret_access_key"], !profile.needsLogin {
            return AWSCredentials(keyID: id, secret: secret, sessionToken: profile["aws_session_token"])
        }
        // Evenkeel runs the AWS CLI for credentials that it cannot read itself, such as SSO.
        let export = "\(Self.export) --profile \(ShellQuoting.singleQuoted(profile.name))"
        guard let command = profile["credential_process"] ?? (profile.needsLogin ? export : nil) else { return nil }
        let fix =
            profile.needsLogin
            ? "check that the AWS CLI is installed and you are logged in" : "run the command manually to see the error"
        return try await credentials(
            by: command,
            of: "could not get credentials for the AWS profile \(profile.name)",
            fix: fix
        )
    }

    private static let export = "aws configure export-credentials --format process"

    private func credentials(by command: String, of source: String, fix: String) async throws -> AWSCredentials {
        let output: Data
        do { output = try await runCommand(command) } catch {
            throw ClusterAPIError.refused("\(source): `\(command)`: \(error): \(fix)")
        }
        guard let found = AWSCredentials(json: output) else {
            throw ClusterAPIError.refused("\(source): `\(command)` returned no credentials")
        }
        return found
    }

    /// Gets credentials in exchange for a web identity token. EKS service accounts and many CI jobs have such a token.
    /// Source: docs.aws.amazon.com, AWS SDKs and Tools, "Assume role credential provider".
    private func webIdentityCredentials() async throws -> AWSCredentials? {
        guard environment["AWS_WEB_IDENTITY_TOKEN_FILE"] != nil else { return nil }
        return try await credentials(
            by: Self.export,
            of: "could not exchange the token in AWS_WEB_IDENTITY_TOKEN_FILE for credentials",
            fix: "check that the AWS CLI is installed"
        )
    }

    /// Credentials from the container credentials endpoint of an ECS task or an EKS pod.
    private func containerCredentials() async throws -> AWSCredentials? {
        let relative = environment["AWS_CONTAINER_CREDENTIALS_RELATIVE_URI"].map { "http://169.254.170.2\($0)" }
        guard let url = (relative ?? environment["AWS_CONTAINER_CREDENTIALS_FULL_URI"]).flatMap({ URL(string: $0) })
        else {
            return nil
        }
        let file = environment["AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE"].flatMap(FileManager.default.contents)
        let token = file.map { String(decoding: $0, as: UTF8.self) } ?? environment["AWS_CONTAINER_AUTHORIZATION_TOKEN"]
        let headers = token.map { ["Authorization": $0.trimmingCharacters(in: .whitespacesAndNewlines)] } ?? [:]
        let response = try await transport.send(AWSRequest("GET", url, headers: headers, timeout: .seconds(5)))
        return AWSCredentials(json: response.body)
    }

    /// Credentials of the instance role, from the EC2 metadata service. Nil on a machine outside AWS.
    private func instanceCredentials() async throws -> AWSCredentials? {
        if environment["AWS_EC2_METADATA_DISABLED"]?.lowercased() == "true" { return nil }
        guard let root = URL(string: "http://169.254.169.254/latest/") else { return nil }
        let ttl = ["X-aws-ec2-metadata-token-ttl-seconds": "300"]
        let tokenRequest = AWSRequest("PUT", root.appending(path: "api/token"), headers: ttl, timeout: .seconds(1))
        guard let token = await tryOrLog({ try await transport.send(tokenRequest) }), token.isSuccess else {
            return nil
        }
        let headers = ["X-aws-ec2-metadata-token": token.text]
        let roles = root.appending(path: "meta-data/iam/security-credentials/")
        let role = try await transport.send(AWSRequest("GET", roles, headers: headers, timeout: .seconds(5)))
        guard role.isSuccess, !role.text.isEmpty else { return nil }
        let response = try await transport.send(
            AWSRequest("GET", roles.appending(path: role.text), headers: headers, timeout: .seconds(5))
        )
        return AWSCredentials(json: response.body)
    }
}
