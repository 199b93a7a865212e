import BackendAPI
import ClusterModel
import Foundation
import Simulation
import Support
import Testing

@testable import ECS

struct AWSCredentialTests {
    /// Returns the response whose key matches the end of the request URL.
    private struct StubAWSTransport: AWSTransport {
        var answers: [String: String] = [:]

        func send(_ request: AWSRequest) async throws -> AWSResponse {
            let found = answers.first { request.url.absoluteString.hasSuffix($0.key) }
            return AWSResponse(status: found == nil ? 404 : 200, body: Data((found?.value ?? "").utf8))
        }
    }

    private static let answer =
        #"{"AccessKeyId":"A","SecretAccessKey":"S","Token":"T","Expiration":"2027-01-01T00:00:00Z"}"#

    private func identity(
        _ environment: [String: String] = [:],
        profile: String = "",
        isChosen: Bool = false,
        _ answers: [String: String] = [:]
    ) -> AWSCredentialProvider {
        AWSCredentialProvider(
            environment: environment,
            profile: AWSProfile("work", config: profile, credentials: ""),
            isProfileExplicit: isChosen,
            transport: StubAWSTransport(answers: answers),
            time: VirtualTimeExecutor(at: Instant(milliseconds: 0)),
            runCommand: { command in
                if command.contains("broken") { throw UserError("it ended with 1") }
                return Data(
                    #"{"Version":1,"AccessKeyId":"\#(command.split(separator: " ")[0])","SecretAccessKey":"S"}"#.utf8
                )
            }
        )
    }

    private let keys = ["AWS_ACCESS_KEY_ID": "E", "AWS_SECRET_ACCESS_KEY": "S"]

    @Test func `environment keys take precedence over the profile unless it was chosen explicitly`() async throws {
        let profile = "[profile work]\naws_access_key_id = P\naws_secret_access_key = S\n"
        #expect(try await identity(keys, profile: profile).credentials().keyID == "E")
        #expect(try await identity(keys, profile: profile, isChosen: true).credentials().keyID == "P")
    }

    @Test func `a profile can use credential_process, and an SSO profile uses the AWS CLI`() async throws {
        let own = identity(profile: "[profile work]\ncredential_process = vault read\n")
        #expect(try await own.credentials().keyID == "vault")
        let login = identity(profile: "[profile work]\nsso_session = corp\n")
        #expect(try await login.credentials().keyID == "aws")
    }

    @Test func `a web identity token takes precedence over the profile unless it was chosen explicitly`() async throws {
        let token = ["AWS_WEB_IDENTITY_TOKEN_FILE": "/var/run/token", "AWS_ROLE_ARN": "arn:role"]
        let profile = "[profile work]\naws_access_key_id = P\naws_secret_access_key = S\n"
        #expect(try await identity(token, profile: profile).credentials().keyID == "aws")
        #expect(try await identity(token, profile: profile, isChosen: true).credentials().keyID == "P")
        #expect(try await identity(token.merging(keys) { $1 }).credentials().keyID == "E")
    }

    @Test(
        arguments: [
            ("gone", [:], nil), (nil, ["AWS_PROFILE": "gone"], nil), (nil, ["AWS_PROFILE": "work"], "work"),
            ("work", ["AWS_PROFILE": "gone"], "work"),
        ] as [(String?, [String: String], String?)]
    )
    func `a profile that is named must exist`(_ name: String?, _ variables: [String: String], _ found: String?) throws {
        let folder = FileManager.default.temporaryDirectory.appending(path: "aws-\(UUID().uuidString)")
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(at: folder) }
        let config = folder.appending(path: "config")
        try Data("[profile work]\nregion = x\n".utf8).write(to: config)
        let environment = variables.merging(["AWS_CONFIG_FILE": config.path]) { $1 }
        let choose = { try AWSProfile.chosen(name, environment: environment, home: folder.path) }
        if found == nil {
            #expect(throws: ClusterAPIError.self) { try choose() }
        } else {
            #expect(try choose()?.name == found)
        }
    }

    @Test func `no profile is needed where none is named, or where the environment has keys`() throws {
        let home = "/nowhere"
        #expect(try AWSProfile.chosen(nil, environment: [:], home: home) == nil)
        let both = keys.merging(["AWS_PROFILE": "gone"]) { $1 }
        #expect(try AWSProfile.chosen(nil, environment: both, home: home) == nil)
    }

    @Test(arguments: [
        ("eu-west-1", "amazonaws.com"), ("us-gov-west-1", "amazonaws.com"), ("cn-north-1", "amazonaws.com.cn"),
        ("eusc-de-east-1", "amazonaws.eu"), ("us-iso-east-1", "c2s.ic.gov"), ("us-isob-east-1", "sc2s.sgov.gov"),
    ])
    func `each partition of AWS has a domain of its own`(_ region: String, _ domain: String) {
        #expect(AWSRegion.endpoint(of: "ecs", in: region) == "https://ecs.\(region).\(domain)")
    }

    @Test func `a failing credential_process causes an error`() async {
        let broken = identity(profile: "[profile work]\ncredential_process = broken tool\n")
        await #expect(throws: ClusterAPIError.self) { try await broken.credentials() }
    }

    @Test func `credentials come from the container endpoint or the instance metadata service`() async throws {
        let task = ["AWS_CONTAINER_CREDENTIALS_RELATIVE_URI": "/v2/x"]
        #expect(try await identity(task, ["/v2/x": Self.answer]).credentials().sessionToken == "T")
        let machine = ["api/token": "t", "security-credentials/": "role", "security-credentials/role": Self.answer]
        #expect(try await identity([:], machine).credentials().keyID == "A")
    }

    @Test func `missing credentials cause an error`() async {
        await #expect(throws: ClusterAPIError.self) { try await identity().credentials() }
    }
}
