import BackendAPI
import ClusterModel
package import Foundation
package import Support

/// The API of ECS in one region.
///
/// Source: the service model `ecs/2014-11-13`.
package struct ECSAPI: Sendable {
    private let endpoint: URL
    private let region: String
    private let identity: AWSCredentialProvider
    private let carrier: any AWSTransport
    private let time: any WallClock

    /// So long AWS may be silent, or ask to wait.
    private static let patience: Duration = .seconds(60)

    package init(
        endpoint: URL,
        region: String,
        identity: AWSCredentialProvider,
        carrier: any AWSTransport,
        time: some WallClock
    ) {
        (self.endpoint, self.region, self.identity) = (endpoint, region, identity)
        (self.carrier, self.time) = (carrier, time)
    }

    /// Asks again where AWS has too much to do, or does not answer.
    ///
    /// - Throws: `ControlError`.
    func call<Answer: Decodable>(_ operation: String, _ question: ECSRequest) async throws -> Answer {
        let answer = try await send(operation, question)
        do { return try JSONDecoder().decode(Answer.self, from: answer) } catch {
            DebugLog.dropped(error)
            throw ClusterAPIError.unexpected("\(operation): AWS answered something else than expected")
        }
    }

    /// The same where the answer says nothing more.
    func tell(_ operation: String, _ question: ECSRequest) async throws { _ = try await send(operation, question) }

    private func send(_ operation: String, _ question: ECSRequest) async throws -> Data {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        let body = try encoder.encode(question)
        let end = time.now + Self.patience
        var pause: Duration = .milliseconds(500)
        var attempt = 0
        while true {
            attempt += 1
            let trouble: ClusterAPIError
            do {
                let answer = try await exchange(operation, body)
                guard let refusal = ECSErrorResponse(answer, of: operation, region: region) else { return answer.body }
                if refusal.isOfCredentials { await identity.forget() }
                guard refusal.mayPass else { throw refusal.error }
                trouble = refusal.error
            } catch let error as ClusterAPIError {
                throw error
            } catch {
                DebugLog.dropped(error)
                try Task.checkCancellation()
                trouble = .unreachable(
                    "\(endpoint.host() ?? "AWS") does not answer: is it reachable from here, or through a proxy?"
                )
            }
            if time.now + pause > end { throw trouble }
            DebugLog.retry("ecs", attempt: attempt, delay: pause, error: trouble, ["purpose": operation])
            try await time.sleep(until: time.now + pause)
            pause = min(pause * 2, .seconds(8))
        }
    }

    private func exchange(_ operation: String, _ body: Data) async throws -> AWSResponse {
        var request = AWSRequest("POST", endpoint, body: body)
        request.headers["Content-Type"] = "application/x-amz-json-1.1"
        request.headers["X-Amz-Target"] = "AmazonEC2ContainerServiceV20141113.\(operation)"
        let signature = AWSRequestSigner(credentials: try await identity.credentials(), region: region, service: "ecs")
        signature.sign(&request, at: time.now)
        return try await carrier.carry(request)
    }
}

/// What requests ask for; each operation takes some of it.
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

/// Why AWS did not do what was asked.
struct ECSErrorResponse {
    var error: ClusterAPIError
    /// The same may do better a little later.
    var mayPass: Bool
    var isOfCredentials: Bool

    /// Nil for a success.
    init?(_ answer: AWSResponse, of operation: String, region: String) {
        if answer.isSuccess { return nil }
        struct ErrorBody: Decodable {
            var __type: String?
            var message: String?
            var Message: String?
        }
        let words = tryOrLog { try JSONDecoder().decode(ErrorBody.self, from: answer.body) }
        // As `com.amazonaws.ecs#ClusterNotFoundException`.
        let type = words?.__type?.split(separator: "#").last.map(String.init) ?? "status \(answer.status)"
        let text = words?.message ?? words?.Message ?? type
        isOfCredentials = [
            "ExpiredTokenException", "UnrecognizedClientException", "InvalidSignatureException", "InvalidClientTokenId",
            "MissingAuthenticationTokenException", "IncompleteSignature",
        ].contains(type)
        let isThrottled = ["ThrottlingException", "TooManyRequestsException", "RequestLimitExceeded"].contains(type)
        mayPass = isThrottled || answer.status >= 500 || type == "ServerException"
        switch type {
        case "ClusterNotFoundException":
            error = .refused("there is no such ECS cluster in \(region): is ecs.cluster right, and ecs.region?")
        case "AccessDeniedException":
            error = .refused("AWS does not allow ecs:\(operation): \(text)")
        case _ where isOfCredentials: error = .refused("AWS does not take the credentials: \(text)")
        case _ where mayPass: error = .unreachable("AWS did not answer \(operation): \(text)")
        default: error = .unexpected("\(operation): \(text)")
        }
    }
}
