import Foundation
import LibCrypto
import Support

/// The sites of an order, each encrypted for itself. So one signed text serves all sites, and none learns of another.
///
/// The key of an entry comes from the site's name and the ID of its cluster. The order's signatures protect the entries
/// against changes.
struct SealedRecipients: Hashable, Sendable, Codable {
    private let salt: Data
    /// Each encrypted ``OrderRecipient``, under a label that only its key gives.
    private var entries: [String: Data] = [:]

    /// - Parameter salt: random bytes that no other order has.
    init(_ recipients: [OrderRecipient], salt: [UInt8]) throws {
        self.salt = Data(salt)
        for recipient in recipients {
            let (label, key) = labelAndKey(of: recipient.name, cluster: recipient.cluster)
            entries[label] = Data(AESCounterMode.apply(to: Array(try JSONEncoder().encode(recipient)), key: key))
        }
    }

    var count: Int { entries.count }

    /// Nil if the order is not for this site.
    func open(_ site: String, cluster: String) -> OrderRecipient? {
        let (label, key) = labelAndKey(of: site, cluster: cluster)
        guard let entry = entries[label] else { return nil }
        let text = Data(AESCounterMode.apply(to: Array(entry), key: key))
        return tryOrLog { try JSONDecoder().decode(OrderRecipient.self, from: text) }.flatMap {
            $0.name == site && $0.cluster == cluster ? $0 : nil
        }
    }

    private func labelAndKey(of site: String, cluster: String) -> (label: String, key: [UInt8]) {
        func derive(_ purpose: String) -> [UInt8] {
            HMAC.sha256(of: Array("\(purpose)\n\(site)\n\(cluster)".utf8), key: Array(salt))
        }
        return (derive("label").hexadecimal, derive("key"))
    }
}
