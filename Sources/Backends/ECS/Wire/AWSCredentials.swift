package import ClusterModel
import Foundation
import Support

/// What AWS knows somebody by.
package struct AWSCredentials: Hashable, Sendable {
    package var keyID: String
    package var secret: String
    /// Only temporary ones have it.
    package var token: String?
    /// When they are of no use any more; nil for those that last.
    package var expires: Instant?

    package init(keyID: String, secret: String, token: String? = nil, expires: Instant? = nil) {
        (self.keyID, self.secret, self.token, self.expires) = (keyID, secret, token, expires)
    }

    /// Reads what a credential process, a container's agent or a machine's metadata service answers.
    init?(json: Data) {
        struct CredentialsResponse: Decodable {
            var AccessKeyId: String
            var SecretAccessKey: String
            var SessionToken: String?
            var Token: String?
            var Expiration: String?
        }
        guard let answer = tryOrLog({ try JSONDecoder().decode(CredentialsResponse.self, from: json) }) else {
            return nil
        }
        self.init(
            keyID: answer.AccessKeyId,
            secret: answer.SecretAccessKey,
            token: answer.SessionToken ?? answer.Token,
            expires: answer.Expiration.flatMap { Instant(text: $0.replacing("+00:00", with: "Z")) }
        )
    }
}
