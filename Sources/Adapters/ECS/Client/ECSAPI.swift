import BackendAPI
import ClusterModel
package import Foundation
package import Support

/// The client for the ECS API in one region.
///
/// Source: the service model `ecs/2014-11-13`.
package struct ECSAPI: Sendable {
    private let endpoint: URL
    private let region: String
    private let credentialProvider: AWSCredentialProvider
    private let transport: any AWSTransport
    private let time: any WallClock

    /// How long to retry while AWS does not answer, or throttles requests.
    private static let retryTimeout: Duration = .seconds(60)

    package init(
        endpoint: URL,
        region: String,
        credentialProvider: AWSCredentialProvider,
        transport: any AWSTransport,
        time: some WallClock
    ) {
        (self.endpoint, self.region, self.credentialProvider) = (endpoint, region, credentialProvider)
        (self.transport, self.time) = (transport, time)
    }

    /// Calls an ECS operation and decodes its response. Retries if AWS throttles or does not answer.
    ///
    /// - Throws: `ClusterAPIError`.
    func call<Answer: Decodable>(_ operation: String, _ parameters: ECSRequest) async throws -> Answer {
        let response = try await send(operation, parameters)
        do { return try JSONDecoder().decode(Answer.self, from: response) } catch {
            DebugLog.dropped(error)
            throw ClusterAPIError.unexpected("\(operation): unexpected response from AWS")
        }
    }

    /// Calls an operation whose response is not needed.
    func perform(_ operation: String, _ parameters: ECSRequest) async throws {
        _ = try await send(operation, parameters)
    }

    private func send(_ operation: String, _ parameters: ECSRequest) async throws -> Data {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        let body = try encoder.encode(parameters)
        let end = time.now + Self.retryTimeout
        var pause: Duration = .milliseconds(500)
        var attempt = 0
        while true {
            attempt += 1
            let lastError: ClusterAPIError
            do {
                let response = try await exchange(operation, body)
                guard let failure = ECSErrorResponse(response, of: operation, region: region) else {
                    return response.body
                }
                if failure.isCredentialError { await credentialProvider.invalidate() }
                guard failure.isRetryable else { throw failure.error }
                lastError = failure.error
            } catch let error as ClusterAPIError {
                throw error
            } catch {
                DebugLog.dropped(error)
                try Task.checkCancellation()
                lastError = .unreachable(
                    "\(endpoint.host() ?? "AWS") is not responding: check that it is reachable, directly or through a proxy"
                )
            }
            if time.now + pause > end { throw lastError }
            DebugLog.retry("ecs", attempt: attempt, delay: pause, error: lastError, ["purpose": operation])
            try await time.sleep(until: time.now + pause)
            pause = min(pause * 2, .seconds(8))
        }
    }

    private func exchange(_ operation: String, _ body: Data) async throws -> AWSResponse {
        var request = AWSRequest("POST", endpoint, body: body)
        request.headers["Content-Type"] = "application/x-amz-json-1.1"
        request.headers["X-Amz-Target"] = "AmazonEC2ContainerServiceV20141113.\(operation)"
        let signature = AWSRequestSigner(
            credentials: try await credentialProvider.credentials(),
            region: region,
            service: "ecs"
        )
        signature.sign(&request, at: time.now)
        return try await transport.send(request)
    }
}

/// The parameters of all ECS requests. Each ECS operation uses only some of the parameters.
struct ECSRequest: Encodable, Sendable {
    var cluster: String?
    var clusters: [String]?
    var containerInstance: String?
    var containerInstances: [String]?
    var tasks: [String]?
    var services: [String]?
    var capacityProviders: [String]?
    var taskDefinition: String?
    var task: String?
    var reason: String?
    var desiredStatus: String?
    var status: String?
    var attributes: [ECSAttribute]?
    var include: [String]?
    var resourceArn: String?
    var tags: [ECSTag]?
    var tagKeys: [String]?
    var maxResults: Int?
    var nextToken: String?
}

/// An error response of the ECS API.
struct ECSErrorResponse {
    var error: ClusterAPIError
    /// True if the same request might succeed later.
    var isRetryable: Bool
    var isCredentialError: Bool

    /// Parses the error in a response of the ECS API. Nil if the response is a success.
    init?(_ response: AWSResponse, of operation: String, region: String) {
        if response.isSuccess { return nil }
        struct ErrorBody: Decodable {
            var __type: String?
            var message: String?
            var Message: String?
        }
        let errorBody = tryOrLog { try JSONDecoder().decode(ErrorBody.self, from: response.body) }
        // Take the error's name from the field `__type`, which has a form such as
        // `com.amazonaws.ecs#ClusterNotFoundException`.
        let type = errorBody?.__type?.split(separator: "#").last.map(String.init) ?? "status \(response.status)"
        let text = errorBody?.message ?? errorBody?.Message ?? type
        isCredentialError = [
            "ExpiredTokenException", "UnrecognizedClientException", "InvalidSignatureException", "InvalidClientTokenId",
            "MissingAuthenticationTokenException", "IncompleteSignature",
        ].contains(type)
        let isThrottled = ["ThrottlingException", "TooManyRequestsException", "RequestLimitExceeded"].contains(type)
        isRetryable = isThrottled || response.status >= 500 || type == "ServerException"
        switch type {
        case "ClusterNotFoundException":
            error = .refused("ECS cluster not found in \(region): check ecs.cluster and ecs.region")
        case "AccessDeniedException":
            error = .refused("AWS denied ecs:\(operation): \(text)")
        case _ where isCredentialError: error = .refused("AWS rejected the credentials: \(text)")
        case _ where isRetryable: error = .unreachable("AWS request \(operation) failed: \(text)")
        default: error = .unexpected("\(operation): \(text)")
        }
    }
}
