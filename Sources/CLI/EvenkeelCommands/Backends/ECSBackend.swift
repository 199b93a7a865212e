import Config
import ECS
import Foundation
import HTTP
import Monitoring
import Operations
import Support

extension ClusterOptions {
    /// Returns the ECS settings, if there are any and the command line selects no other cluster.
    func ecs(_ settings: Settings) -> ECSSettings? {
        kubeconfig == nil && swarmVia == nil && settings.ecs.isConfigured ? settings.ecs : nil
    }

    func connect(_ ecs: ECSSettings, _ settings: Settings) async throws -> ECSCluster {
        let environment = ProcessInfo.processInfo.environment
        let profile = try AWSProfile.chosen(ecs.profile, environment: environment, home: HomeFolder.path)
        let own = ecs.cluster?.split(separator: ":", omittingEmptySubsequences: false)
        // If the cluster is given as an ARN, the ARN contains the AWS region:
        // `arn:aws:ecs:REGION:ACCOUNT:cluster/NAME`.
        let region =
            ecs.region ?? (own?.count == 6 ? own.map { String($0[3]) } : nil) ?? environment["AWS_REGION"]
            ?? environment["AWS_DEFAULT_REGION"] ?? profile?["region"]
        guard let region else {
            throw CommandError("no AWS region is set; set ecs.region, AWS_REGION, or a region in the AWS profile")
        }
        let written =
            ecs.endpoint ?? environment["AWS_ENDPOINT_URL_ECS"] ?? environment["AWS_ENDPOINT_URL"]
            ?? profile?["endpoint_url"] ?? AWSRegion.endpoint(of: "ecs", in: region)
        guard let endpoint = URL(string: written), endpoint.host() != nil else {
            throw CommandError("ecs.endpoint: \u{201C}\(written)\u{201D} is not a valid URL; use the form https://HOST")
        }
        let transport = AWSHTTPTransport(caFile: settings.caFile)
        let identity = AWSCredentialProvider(
            environment: environment,
            profile: profile,
            isProfileExplicit: ecs.profile != nil,
            transport: transport,
            time: MonotonicWallClock()
        ) { try await ShellCommandRunner.output(of: $0) }
        let api = ECSAPI(
            endpoint: endpoint,
            region: region,
            credentialProvider: identity,
            transport: transport,
            time: MonotonicWallClock()
        )
        return try await ECSCluster.connect(to: ecs.cluster ?? "default", by: api, time: MonotonicWallClock())
    }
}

/// Sends HTTP requests to AWS and to the services that provide its credentials.
private struct AWSHTTPTransport: AWSTransport {
    /// A file with certificate authorities to trust in addition to the system's.
    let caFile: String?

    private static let bodyLimit = 64 << 20

    func send(_ request: AWSRequest) async throws -> AWSResponse {
        let proxy = HTTPProxyResolver.proxyURL(for: request.url, in: ProcessInfo.processInfo.environment)
        let message = HTTPRequest(
            HTTPRequest.Method(rawValue: request.method) ?? .GET,
            request.url.absoluteString,
            headers: request.headers.map { ($0.key, $0.value) } + [("User-Agent", "evenkeel")],
            body: request.body.isEmpty ? nil : Array(request.body),
            timeout: request.timeout,
            logLabel: HTTPRequestLogDescription("ecs", purpose: request.headers["X-Amz-Target"] ?? "get credentials")
        )
        let client = HTTPClient(.forQueries(extraCAFile: caFile, proxy: proxy))
        let answer = try await client.send(message, maxResponseBytes: Self.bodyLimit)
        return AWSResponse(status: answer.status, body: Data(answer.bytes))
    }
}
