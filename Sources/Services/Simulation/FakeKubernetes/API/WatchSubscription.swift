package import ClusterModel

/// The state of an open watch: its filter, and which events the client has already received.
package struct WatchSubscription: Sendable {
    let filter: ListWatchFilter
    let apiVersion: String
    let wantsBookmarks: Bool
    /// True if each object is sent as a table with one row.
    let wantsTables: Bool
    /// True if the watch must still send the existing objects as ADDED events.
    var needsInitialState: Bool
    /// True if a bookmark marks the end of the initial events (`sendInitialEvents`).
    let endsInitialState: Bool
    /// The revision of the last write that was sent to the client.
    package internal(set) var revision: Int
    var nextBookmark: Instant?
    var deadline: Instant?
    var sentFinalBookmark = false

    /// The simulated time at which the watch sends its next bookmark or times out.
    package var nextDue: Instant? {
        let end = deadline.map {
            sentFinalBookmark || !wantsBookmarks ? $0 : Instant(milliseconds: $0.milliseconds - 1)
        }
        return [nextBookmark, end].compactMap { $0 }.min()
    }
}

/// The watch events that are ready to be sent.
package struct WatchEventBatch: Sendable {
    /// The events, as complete lines of JSON.
    package var bytes: [UInt8] = []
    /// True if the server closes the stream after these events.
    package var isEnded = false

    mutating func add(_ type: String, _ object: FakeAPIJSONValue) {
        JSONWriter.write(["type": .string(type), "object": object], into: &bytes)
        bytes.append(UInt8(ascii: "\n"))
    }
}
