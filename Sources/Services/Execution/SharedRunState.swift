import BackendAPI
package import ClusterModel
import Foundation
package import Planning
package import Rollout
import Support

/// What another machine needs to go on with a campaign, as it lies in the cluster.
package struct SharedRunState: Hashable, Sendable, Codable {
    /// The plan in it has no witnesses and findings: they are made anew.
    package var run: RunRecord
    /// The machine that wrote it, as it holds the lease.
    package var holder: String
    /// USER@HOST behind `holder`.
    package var user: String
    package var savedAt: Instant
    /// The part of the record that this tells of, as that machine's journal names it.
    package var ownershipID: String?
    /// Runs before this one that have come to their end: machines that once had them need not go on.
    package var ended: [String]?
    /// The waves as they are by now.
    var waves: [PlannedWave]?
    /// They are not those of the plan any more.
    var isReplanned: Bool?
    /// Waves that are over, as `CampaignDigest` writes them.
    var finishedWaves: [[String]]?
    /// Healthy pods of each workload when the present wave began, or the canary that is being watched, each as
    /// `KIND NAMESPACE NAME HEALTHY WAITING`.
    var baseline: [String]?
    /// What has happened since, the present wave's baseline left out.
    var events: [RecordedEvent]

    package init(run: RunRecord, holder: String, user: String, savedAt: Instant) {
        self.run = run
        self.holder = holder
        self.user = user
        self.savedAt = savedAt
        events = []
    }

    /// Nothing is left to do, or it was given up.
    package var isOver: Bool { events.contains { [.finished, .aborted].contains($0.event) } }

    /// Whether this holder of the lease has written it: a machine with its journal.
    package func isWritten(by holder: String) -> Bool {
        self.holder == holder || self.holder == Self.legacyName(of: holder)
    }

    /// A holder's name ends in four bytes in hexadecimal. The first releases left the zero out with which a byte may begin.
    private static func legacyName(of holder: String) -> String {
        let digits = Array(holder.suffix(8))
        guard digits.count == 8, digits.allSatisfy(\.isHexDigit) else { return holder }
        let bytes = stride(from: 0, to: 8, by: 2).map { place in
            digits[place] == "0" ? String(digits[place + 1]) : String(digits[place...place + 1])
        }
        return holder.dropLast(8) + bytes.joined()
    }

    /// Whether this record had the run last, though its folder may have moved since, or the host may have a new name.
    ///
    /// - Throws: `ExecutionError.journalCutOff` where it lacks what the cluster was told last. A copy of the folder may have
    ///   gone on elsewhere.
    package func isLatest(in journal: any RunJournal) async throws -> Bool {
        guard let ownershipID, try await journal.ownershipID(of: run.id) == ownershipID else { return false }
        // Whatever is kept was in the journal before, with the same time.
        guard try await journal.events(of: run.id).contains(where: { $0.at == savedAt }) else {
            throw ExecutionError.journalTruncated(keptAt: savedAt)
        }
        return true
    }

    private static let maxEndedRuns = 20

    /// Runs that are over, this one among them if it is.
    package var endedRuns: [String] {
        Array(((ended ?? []) + (isOver ? [run.id] : [])).suffix(Self.maxEndedRuns))
    }

    /// With where the run stands.
    ///
    /// - Parameter planned: the waves with which it began.
    package func withWaves(of stateMachine: RunStateMachine, planned: [Wave]) -> SharedRunState {
        var copy = self
        let waves = stateMachine.spec.waves.map(PlannedWave.init)
        copy.waves = waves
        copy.isReplanned = waves != planned.map(PlannedWave.init)
        // What workloads are held to while a canary is watched, whose wave is over.
        if stateMachine.soakEnd != nil {
            copy.baseline = stateMachine.baseline.sorted { $0.key < $1.key }
                .map { WorkloadHealth(workload: $0.key, healthy: $0.value).compactText }
        }
        return copy
    }

    /// With what led there.
    package func withCheckpoint(_ checkpoint: RunCheckpoint) -> SharedRunState {
        var copy = self
        (copy.finishedWaves, copy.events) = (checkpoint.finishedWaves, checkpoint.recentEvents)
        return copy
    }

    package init(text: String) throws {
        self = try JSONDecoder().decode(Self.self, from: Data(text.utf8))
        let all = allNodes
        for index in events.indices { events[index].event.restoreNodeNames(all) }
        guard let baseline, let index = events.lastIndex(where: \.event.isAdmission) else { return }
        events[index].event.healthy = baseline.compactMap(WorkloadHealth.init(compactText:))
        self.baseline = nil
    }

    package func text() throws -> String {
        var copy = self
        if let index = events.lastIndex(where: \.event.isAdmission) {
            copy.baseline = events[index].event.healthy.map(\.compactText)
            copy.events[index].event.healthy = []
        }
        let all = allNodes
        for index in copy.events.indices { copy.events[index].event.dropNodeNames(all) }
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        return String(decoding: try encoder.encode(copy), as: UTF8.self)
    }

    private var allNodes: [String] { Set((waves ?? []).flatMap(\.nodes)).sorted() }

    /// Whether it is worth a write by itself: what a second machine must not do twice, or must undo.
    static func mustStore(_ event: RunEvent) -> Bool {
        switch event {
        // Whoever takes over prepares again, which looks first whether it is done.
        case .evictionAdmitted, .evictionRefused, .deletionAdmitted, .podGone, .held, .prepared: false
        // A machine that takes over sees these in the cluster, or starts another probe pod.
        case .nodeNotReady, .nodeReadyAgain, .podStarted: false
        case .stepNotice, .stepRetried: false
        default: true
        }
    }

    private enum CodingKeys: String, CodingKey {
        case run, holder
        case user = "who"
        case savedAt
        case ownershipID = "term"
        case ended, waves, isReplanned
        case finishedWaves = "past"
        case baseline, events
    }
}

extension RunEvent {
    /// The process that writes it down does nothing more afterwards.
    fileprivate var endsProcess: Bool {
        switch self {
        case .finished, .halted, .aborted: true
        default: false
        }
    }

    fileprivate var isAdmission: Bool { if case .waveAdmitted = self { true } else { false } }

    /// Where all nodes have the same steps, their names stand among the waves already.
    fileprivate mutating func dropNodeNames(_ all: [String]) {
        guard case .takenUp(var session) = self, session.steps.count == 1, session.steps[0].nodes == all else { return }
        session.steps[0].nodes = []
        self = .takenUp(by: session)
    }

    fileprivate mutating func restoreNodeNames(_ all: [String]) {
        guard case .takenUp(var session) = self, session.steps.count == 1, session.steps[0].nodes.isEmpty else {
            return
        }
        session.steps[0].nodes = all
        self = .takenUp(by: session)
    }

    /// Of an admission.
    fileprivate var healthy: [WorkloadHealth] {
        get { if case .waveAdmitted(_, let healthy) = self { healthy } else { [] } }
        set { if case .waveAdmitted(let wave, _) = self { self = .waveAdmitted(wave: wave, healthy: newValue) } }
    }
}

extension WorkloadHealth {
    var compactText: String {
        "\(workload.kind) \(workload.namespace) \(workload.name) \(healthy)\(waiting.map { " \($0)" } ?? "")"
    }

    init?(compactText: String) {
        let parts = compactText.split(separator: " ")
        guard parts.count >= 4, let healthy = Int(parts[3]) else { return nil }
        let workload = WorkloadID(kind: String(parts[0]), namespace: String(parts[1]), name: String(parts[2]))
        self.init(workload: workload, healthy: healthy, waiting: parts.count > 4 ? Int(parts[4]) : nil)
    }
}

/// Keeps the campaign's state in the cluster, one write at a time.
actor SharedRunStateWriter {
    private let store: any RunStateStore
    private let time: any WallClock
    private var version: String?
    /// How the run stands, as told last.
    private var latest: SharedRunState?
    private var wanted = 0
    private var saved = 0
    private var isSaving = false
    /// What this process has sent since its last write that was answered.
    private var unconfirmedTexts: Set<String> = []
    private var waiters: [CheckedContinuation<Void, Never>] = []
    /// When the next event may be written; nil as long as writes succeed.
    private var nextTry: Instant?

    /// Between two tries while the copy cannot be written.
    private static let retryDelay: Duration = .seconds(60)
    /// How long the run waits for each of them.
    private static let requestTimeout: Duration = .seconds(5)

    init(_ store: any RunStateStore, time: any WallClock, version: String?) {
        self.store = store
        self.time = time
        self.version = version
    }

    /// Returns once what was recorded up to here lies in the cluster. While it cannot be written, most events only look whether
    /// another machine has written, and a later one brings what is missing.
    ///
    /// - Throws: `ExecutionError.takenOver` where another machine has written; `ControlError.unreachable` for the first write
    ///   that fails, not for those after it.
    ///
    /// - Parameter event: what has just been recorded, and led to this state.
    func save(_ state: SharedRunState, after event: RunEvent) async throws {
        latest = state
        wanted += 1
        let mine = wanted
        while isSaving { await withCheckedContinuation { waiters.append($0) } }
        if saved >= mine { return }
        isSaving = true
        defer {
            isSaving = false
            for waiter in waiters { waiter.resume() }
            waiters = []
        }
        // After its last event a run has no later one that could bring what is missing.
        if let nextTry, time.now < nextTry, !event.endsProcess {
            return try await requireNoOtherWriter()
        }
        let target = wanted
        let wasFailing = nextTry != nil
        do {
            try await write(try (latest ?? state).text())
            saved = target
            nextTry = nil
        } catch ClusterAPIError.unreachable(let reason) {
            nextTry = time.now + Self.retryDelay
            if !wasFailing { throw ClusterAPIError.unreachable(reason) }
        }
    }

    private func write(_ text: String) async throws {
        let isOurs =
            if nextTry == nil {
                try await replaceCopy(by: text)
            } else {
                try await withTimeout { try await self.replaceCopy(by: text) }
            }
        if !isOurs { throw ExecutionError.takenOver(by: "another machine", at: nil) }
    }

    /// A cluster that refuses writes can still tell that another machine has gone on with the run.
    private func requireNoOtherWriter() async throws {
        let seen: StoredRunState?
        do {
            seen = try await withTimeout { [store] in try await store.loadRunState() }
        } catch let error as ClusterAPIError {
            DebugLog.dropped(error)
            return
        }
        guard let seen, seen.version != version, !unconfirmedTexts.contains(seen.text) else { return }
        throw ExecutionError.takenOver(by: "another machine", at: nil)
    }

    private func withTimeout<Value: Sendable>(
        _ work: @escaping @Sendable () async throws -> Value
    ) async throws -> Value {
        let (time, place) = (time, store.location)
        return try await withThrowingTaskGroup(of: Value.self) { group in
            defer { group.cancelAll() }
            group.addTask { try await work() }
            group.addTask {
                try await time.sleep(until: time.now + Self.requestTimeout)
                throw ClusterAPIError.unreachable("\(place): no answer in time")
            }
            guard let first = try await group.next() else { throw CancellationError() }
            return first
        }
    }

    /// How often a copy of our own may turn up before the next event has to bring the rest.
    private static let maxAttempts = 8

    /// A server that stood still may carry out a write that this process has given up: then the copy has another version, but
    /// it is ours, and is replaced. A copy that somebody has deleted is written again. In both cases nobody else has gone on.
    /// Only its text tells whose a copy is: a cloned machine has the same name and the same folder.
    ///
    /// - Returns: false where another process has written.
    private func replaceCopy(by text: String) async throws -> Bool {
        unconfirmedTexts.insert(text)
        for attempt in 1...Self.maxAttempts {
            if let next = try await store.storeRunState(text, replacing: version) {
                (version, unconfirmedTexts) = (next, [])
                return true
            }
            let present = try await store.loadRunState()
            if let present, !unconfirmedTexts.contains(present.text) { return false }
            version = present?.version
            DebugLog.retry("store-run-state", attempt: attempt, reason: "write conflict")
        }
        throw ClusterAPIError.unreachable("\(store.location): changes faster than it can be written")
    }
}
