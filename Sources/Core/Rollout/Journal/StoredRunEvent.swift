package import ClusterModel

/// Upgrades an event where it is read: from a journal, an imported history or the cluster's copy.
///
/// The stored text is never rewritten, because rows have checksums and imports compare their text.
package struct StoredRunEvent: Decodable {
    private enum Kind: String, CodingKey { case halted, skipped }

    /// Releases before 1.0 stored only the English reason.
    private struct Reason<Code: Decodable>: Decodable {
        var node: String?
        var reason: LocalizableMessage
        var code: Code?
    }

    package let event: RunEvent

    package init(from decoder: any Decoder) throws {
        let kinds = try decoder.container(keyedBy: Kind.self)
        if let halt = try kinds.decodeIfPresent(Reason<HaltReasonCode>.self, forKey: .halted) {
            event = .halted(reason: halt.reason, code: Self.code(ofHalt: halt.reason, stored: halt.code))
        } else if let skip = try kinds.decodeIfPresent(Reason<SkipReasonCode>.self, forKey: .skipped),
            let node = skip.node
        {
            event = .skipped(node: node, reason: skip.reason, code: skip.code ?? Self.code(ofSkip: skip.reason))
        } else {
            event = try RunEvent(from: decoder)
        }
    }

    /// Release 1.0 stored `other` for an interrupted run. Only an exact text counts, because it can quote any output.
    private static func code(ofHalt text: LocalizableMessage, stored: HaltReasonCode?) -> HaltReasonCode {
        if text == "interrupted" { return .interrupted }
        let wave = text.description.split(separator: " ").dropFirst().first.flatMap { Int($0) }
        return stored ?? (wave.map { "wave \($0) is done, and the run was to end there" } == text ? .lastWave : .other)
    }

    /// The text might end with any message of a webhook, so only its start is compared.
    package static func code(ofSkip text: LocalizableMessage) -> SkipReasonCode {
        if text == NodeSkipReason.gone.text { return .gone }
        if text == NodeSkipReason.notNeeded.text { return .notNeeded }
        let words = text.description.split(separator: " ")
        if words.count == 4, Version(String(words[2])) != nil, text == "is at \(words[2]) already" { return .atVersion }
        return text.description.hasPrefix("\(NodeSkipReason.unreachable("").text)") ? .unreachable : .other
    }
}

extension TimestampedRunEvent {
    private enum StoredKeys: String, CodingKey { case at, event }

    package init(from decoder: any Decoder) throws {
        let container = try decoder.container(keyedBy: StoredKeys.self)
        self.init(
            at: try container.decode(Instant.self, forKey: .at),
            event: try container.decode(StoredRunEvent.self, forKey: .event).event
        )
    }
}
