import ClusterModel
import Foundation
import Rollout

/// Keeps the JSON of each event of the cluster's copy. That copy is written again and again with thousands of the same
/// events, and `JSONEncoder` would take most of the run's CPU time.
struct EncodedEventCache {
    private var entries: [(event: TimestampedRunEvent, json: Data, hasMessages: Bool)] = []

    /// Returns the same text as one call of `JSONEncoder`.
    mutating func text(of state: RunStateStoredInCluster) throws -> String {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        let unchanged = zip(entries, state.events).prefix { $0.event == $1 }.count
        entries.removeSubrange(unchanged...)
        for event in state.events[unchanged...] {
            let json = try encoder.encode(event)
            entries.append((event, json, try encoder.encode(WithStoredMessages(event)).count != json.count))
        }
        // The events with messages are encoded with the rest, because all messages share one table.
        let withMessages = entries.filter(\.hasMessages)
        var rest = state
        rest.events = withMessages.map(\.event)
        var json = try encoder.encode(WithStoredMessages(rest))
        guard let range = json.range(of: Self.list(withMessages.map(\.json))) else {
            return String(decoding: try encoder.encode(WithStoredMessages(state)), as: UTF8.self)
        }
        json.replaceSubrange(range, with: Self.list(entries.map(\.json)))
        return String(decoding: json, as: UTF8.self)
    }

    private static func list(_ events: [Data]) -> Data {
        var json = Data(#""events":["#.utf8)
        for (index, event) in events.enumerated() {
            if index > 0 { json.append(UInt8(ascii: ",")) }
            json.append(event)
        }
        json.append(UInt8(ascii: "]"))
        return json
    }
}
