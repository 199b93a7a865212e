import Availability
package import BackendAPI
package import ClusterModel
import Storage
import Support

/// Stores what the cluster shows about each outage, for a run or for `evenkeel watch`.
///
/// It works in its own task. So a slow request or a full disk neither delays nor ends its caller.
package struct OutageCauseRecorder: Sendable {
    private typealias TimedEvent = (event: ClusterWatchEvent, at: Instant)

    private let path: String
    private let heartbeats: (any NodeHeartbeatSource)?
    private let note: @Sendable (String) -> Void
    private let events: AsyncStream<TimedEvent>
    private let queue: AsyncStream<TimedEvent>.Continuation

    /// A younger heartbeat means that the node's agent still works. An older one means that a clock is wrong, or that
    /// the node was lost before the outage.
    private static let silenceOfDeadNode = Duration.seconds(15)...Duration.seconds(360)

    /// - Parameters:
    ///   - path: the observation file. It is opened at the first cause.
    ///   - note: prints a warning for the user.
    package init(path: String, heartbeats: (any NodeHeartbeatSource)?, note: @escaping @Sendable (String) -> Void) {
        (self.path, self.heartbeats, self.note) = (path, heartbeats, note)
        (events, queue) = AsyncStream.makeStream(of: TimedEvent.self)
    }

    package func handle(_ event: ClusterWatchEvent, at instant: Instant) { queue.yield((event, instant)) }

    /// Records while `body` runs. Afterwards it finishes the events that it already has.
    package func during<Value>(_ body: () async throws -> Value) async throws -> Value {
        async let recording: Void = record()
        let outcome: Result<Value, any Error>
        do { outcome = .success(try await body()) } catch { outcome = .failure(error) }
        queue.finish()
        await recording
        return try outcome.get()
    }

    /// What the recorder keeps between two events.
    private struct Session {
        var tracker: OutageCauseTracker?
        var file: HealthObservationDatabase?
        /// The last answer for each node. All workloads of a dead node go down together, and need only one request.
        var heartbeats: [String: (askedAt: Instant, value: Instant?)] = [:]
        var hasReportedMissingRight = false
        var hasReportedWriteFailure = false
    }

    private func record() async {
        var session = Session()
        for await (event, now) in events {
            switch event {
            case .snapshot(let cluster): session.tracker = OutageCauseTracker(cluster)
            case .change(let change): session.tracker?.apply(change)
            case .relisted(let changes): for change in changes { session.tracker?.apply(change) }
            case .interrupted: session.tracker = nil
            case .upToDate: continue
            }
            var causes = session.tracker?.newCauses(at: now) ?? []
            for (index, cause) in causes.enumerated() where cause.reason.code == .nodeNotReady {
                guard let node = cause.reason.subject else { continue }
                causes[index].lastHeartbeat = await lastHeartbeat(of: node, at: now, &session)
            }
            if !causes.isEmpty { await store(causes, &session) }
        }
        tryOrLog { try session.file?.close() }
    }

    private func lastHeartbeat(of node: String, at now: Instant, _ session: inout Session) async -> Instant? {
        if let known = session.heartbeats[node], now.since(known.askedAt) < Self.silenceOfDeadNode.lowerBound {
            return known.value
        }
        guard let heartbeats else { return nil }
        var value: Instant?
        do {
            value = try await heartbeats.lastHeartbeat(of: node)
        } catch ClusterAPIError.refused(let reason) where !session.hasReportedMissingRight {
            session.hasReportedMissingRight = true
            note(
                "evenkeel: cannot read node heartbeats, so outages caused by node loss are detected up to a minute "
                    + "late; apply the current docs/rbac.yaml. Error: \(reason)"
            )
        } catch {
            DebugLog.dropped(error)
        }
        if let time = value, !Self.silenceOfDeadNode.contains(now.since(time)) { value = nil }
        session.heartbeats[node] = (now, value)
        return value
    }

    private func store(_ causes: [RecordedOutageCause], _ session: inout Session) async {
        do {
            let file = try session.file ?? HealthObservationDatabase.open(path: path)
            session.file = file
            try await file.record(causes: causes)
        } catch {
            if !session.hasReportedWriteFailure { note("evenkeel: could not record the cause of an outage: \(error)") }
            session.hasReportedWriteFailure = true
        }
    }
}
