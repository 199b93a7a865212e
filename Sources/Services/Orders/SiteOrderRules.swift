package import ClusterModel
package import Config
import Foundation

/// Who must sign an order for a site. Its reports say so, so that the desk refuses what the site would refuse.
package struct SiteOrderRules: Hashable, Sendable, Codable {
    package var approvals: Int
    /// The fingerprints of each signer's keys. Their names stay at the site. Nil if the site cannot list them.
    var signerKeys: [[String]]?
    package var allowsOperatorSteps = false

    /// How many signers of the site own these keys.
    package func signerCount(of keys: Set<String>) -> Int {
        min(keys.count, signerKeys?.count { !keys.isDisjoint(with: $0) } ?? keys.count)
    }
}

extension SiteOrderRules {
    package init(_ settings: RemoteAgentSettings, allowsOperatorSteps: Bool, now: Instant) {
        let file = settings.signersFile.flatMap(FileManager.default.contents(atPath:))
        let day = String("\(now)".filter(\.isNumber).prefix(8))
        self.init(
            approvals: settings.requiredSignatures,
            signerKeys: file.flatMap {
                AllowedSignersFile.keysOfEachPerson(in: String(decoding: $0, as: UTF8.self), on: day)
            },
            allowsOperatorSteps: allowsOperatorSteps
        )
    }
}
