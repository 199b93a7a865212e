import ClusterModel
import Execution
import Rollout
import Synchronization
import TestSupport
import Testing

/// Whatever a run waits for has a name, in its log and in what `status` reads.
struct WaitReasonTests {
    /// What somebody sees of a run who looks on.
    private struct WaitObserver {
        var last = RunSimulation.start
        /// Since when nothing has happened: what the log has said meanwhile, and what stands in the status.
        var told: Set<String> = []
        var standing: RunStatus?
        var silences: [String] = []
        var waits = 0

        /// Nothing was to be seen for longer than this without a reason.
        static let patience: Duration = .seconds(10)

        mutating func take(_ news: RunUpdate) {
            switch news {
            case .event(let event, let instant):
                if case .held = event { return }
                look(at: instant, before: event)
                last = instant
                // A pod more or less that has left does not end its node's wait.
                if event.isAboutPod { return }
                if let node = event.node { told.remove("node \(node)") } else { told = [] }
            case .waiting(let wait, _):
                told.insert(wait.object)
                if wait.words.isEmpty { silences.append("a wait without a word") }
            case .standing(let standing): self.standing = standing
            case .leaving, .notice, .signs: break
            }
        }

        private mutating func look(at instant: Instant, before event: RunEvent) {
            let pause = instant.since(last)
            guard pause > Self.patience else { return }
            waits += 1
            let waiting = standing?.nodes.compactMap { $0.wait == nil ? nil : $0.node } ?? []
            let isInStatus = !waiting.isEmpty || standing?.wait != nil
            let isInLog = !told.isEmpty
            if isInStatus, isInLog { return }
            silences.append("\(DurationFormatter.text(pause)) before \(event): log \(told), status \(waiting)")
        }
    }

    @Test(arguments: UInt64(1)...UInt64(TestThoroughness.cases(6, of: 60)))
    func `every wait of more than ten seconds has its reason in the log and in the status`(seed: UInt64) throws {
        var random = SplitMix(seed: seed ^ 0xD0E)
        var voyage = RunSimulation(seed: seed, workers: 24, apps: 5, waveSize: 1 + random.below(4))
        voyage.judge = AllNodesReadyValidator()
        voyage.outline.pace = random.chance(50) ? .eager : .wave
        voyage.outline.maxFailures = 24
        voyage.outline.deadlines = RunTimeouts(drain: .seconds(1800), nodeReady: .seconds(300), recover: .seconds(1800))
        voyage.serviceTime = .seconds(40)
        voyage.change { state in
            state.faults.neverReady = 2
            state.plant(troubles: 8, within: 2400)
            state.plant(colleagues: 4, within: 2400)
        }
        let sight = Mutex(WaitObserver())
        _ = try voyage.live { news in sight.withLock { $0.take(news) } }
        let seen = sight.withLock { $0 }
        #expect(seen.waits > 0, "seed \(seed): nothing was waited for")
        #expect(seen.silences.isEmpty, "seed \(seed): \(seen.silences.prefix(5))")
    }
}
