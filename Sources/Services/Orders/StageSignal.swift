package import ClusterModel
package import Foundation
package import PlanModel
import Support

/// The file with which `evenkeel order deliver` tells one site whether it may start a staged order.
///
/// The desk signs this file with its ``GeneratedKey``. The file can start only an order that people have signed for that site.
package struct StageSignal: Hashable, Sendable, Codable {
    package enum Instruction: String, Sendable, Codable {
        /// The site plans again, and does not start.
        case check
        case start, hold
    }

    static let fileSuffix = ".stage"

    /// The digest of the order.
    package var order: String
    package var site: String
    package var instruction: Instruction
    /// By the desk's clock.
    package var sentAt: Instant
    /// The time of the site's last report that the desk had. So the site can tell the age of this file by its own clock.
    package var answers: Instant
    /// Like `sentAt`, but it grows with each delivery, also if the desk's clock is set back. Nil in a signal without a desk key.
    package var sequence: Instant?
    /// The digests of the earlier orders that must never start at this site.
    package var replaces: [String]?
    /// What the earlier stages have passed. Nil in the first stage, and if one of them has not told.
    package var tested: ChangesByKind?

    package init(
        order: String,
        site: String,
        instruction: Instruction,
        sentAt: Instant,
        answers: Instant,
        sequence: Instant? = nil,
        replaces: [String]? = nil,
        tested: ChangesByKind? = nil
    ) {
        self.order = order
        self.site = site
        self.instruction = instruction
        self.sentAt = sentAt
        self.answers = answers
        self.sequence = sequence
        self.replaces = replaces
        self.tested = tested
    }

    package static func fileName(for order: String) -> String { "run-\(order.prefix(10))\(fileSuffix)" }

    /// True for a late or repeated file.
    package func isOlder(than other: StageSignal) -> Bool {
        if let sequence, let otherSequence = other.sequence { return sequence < otherSequence }
        // If only one of the two times is older, that clock was corrected.
        return sentAt < other.sentAt && answers <= other.answers
    }
}

/// A file with the name of a signal, as a site has received it.
package struct StageSignalFile {
    package let name: String
    /// Nil if the file is damaged.
    package let signal: StageSignal?
    private let text: SignedDocument?

    package init(name: String, contents: Data) {
        let text = tryOrLog { try SignedDocument(fileContents: contents) }
        (self.name, self.text) = (name, text)
        signal = text.flatMap { text in tryOrLog { try text.readUntrusted(StageSignal.self) } }
    }

    /// - Parameter key: nil for an order without a desk key, which believes every signal.
    package func signal(for site: String, signedBy key: String?) -> StageSignal? {
        guard let text, signal?.site == site,
            key.map({ GeneratedKey.hasSigned(text, as: .stage, publicKey: $0) }) != false
        else {
            return nil
        }
        return signal
    }
}
