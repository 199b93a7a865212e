package import ClusterModel

/// A watch in progress: what it is about and how far it has come.
package struct WatchSubscription: Sendable {
    let filter: ObjectFilter
    let apiVersion: String
    let wantsBookmarks: Bool
    /// Each object comes as a table of one row.
    let wantsTables: Bool
    /// The objects that are there at the start come first, as ADDED.
    var needsInitialState: Bool
    /// A bookmark ends the initial state (`sendInitialEvents`).
    let endsInitialState: Bool
    /// The last write that the client has been told of.
    package internal(set) var revision: Int
    var nextBookmark: Instant?
    var deadline: Instant?
    var sentFinalBookmark = false

    /// When something is due even without a write, in the cluster's time.
    package var nextDue: Instant? {
        let end = deadline.map {
            sentFinalBookmark || !wantsBookmarks ? $0 : Instant(milliseconds: $0.milliseconds - 1)
        }
        return [nextBookmark, end].compactMap { $0 }.min()
    }
}

/// What a watch has to say now.
package struct WatchEventBatch: Sendable {
    /// Whole lines of JSON.
    package var bytes: [UInt8] = []
    /// The server closes the stream after these.
    package var isEnded = false

    mutating func add(_ type: String, _ object: FakeAPIJSONValue) {
        JSONWriter.write(["type": .string(type), "object": object], into: &bytes)
        bytes.append(UInt8(ascii: "\n"))
    }
}
