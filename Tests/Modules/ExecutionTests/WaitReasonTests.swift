import ClusterModel
import Execution
import Rollout
import Synchronization
import TestSupport
import Testing

/// Tests that every wait of a run has a reason in the log and in `status`.
struct WaitReasonTests {
    /// Follows the updates of a run and collects the waits that have no visible reason.
    private struct WaitObserver {
        var last = RunSimulation.start
        /// The subjects of the waits that were logged since the last progress.
        var logged: Set<String> = []
        var standing: RunStatus?
        var unexplainedWaits: [String] = []
        var waits = 0

        /// A pause that is longer than this must have a visible reason.
        static let maxUnexplainedPause: Duration = .seconds(10)

        mutating func take(_ news: RunProgressUpdate) {
            switch news {
            case .event(let event, let instant):
                if case .nodeStartsPaused = event { return }
                checkPause(at: instant, before: event)
                last = instant
                // A node goes on with the same wait after an event about one of its pods, or about its readiness.
                if event.isEvictionEvent || event.isReadinessChange { return }
                // A halt lets the nodes in maintenance finish, so their waits go on too.
                if case .drifted = event {
                    logged = logged.filter { $0.hasPrefix("node ") }
                    return
                }
                if let node = event.node { logged.remove("node \(node)") } else { logged = [] }
            case .waiting(let wait, _):
                logged.insert(wait.key)
                if wait.text.isEmpty { unexplainedWaits.append("a wait without a word") }
            case .status(let standing): self.standing = standing
            case .evicting, .notice, .conditions: break
            }
        }

        private mutating func checkPause(at instant: Instant, before event: RunEvent) {
            let pause = instant.since(last)
            guard pause > Self.maxUnexplainedPause else { return }
            waits += 1
            let waiting = standing?.nodes.compactMap { $0.wait == nil ? nil : $0.node } ?? []
            let isInStatus = !waiting.isEmpty || standing?.wait != nil
            let isInLog = !logged.isEmpty
            if isInStatus, isInLog { return }
            unexplainedWaits.append(
                "\(DurationFormatter.text(pause)) before \(event): log \(logged), status \(waiting)"
            )
        }
    }

    @Test(arguments: UInt64(1)...UInt64(TestThoroughness.cases(6, of: 60)))
    func `every wait of more than ten seconds has its reason in the log and in the status`(seed: UInt64) throws {
        var random = SplitMix(seed: seed ^ 0xD0E)
        var simulation = RunSimulation(seed: seed, workers: 24, apps: 5, waveSize: 1 + random.below(4))
        simulation.validator = AllNodesReadyValidator()
        simulation.outline.pace = random.chance(50) ? .eager : .wave
        simulation.outline.maxFailures = 24
        simulation.outline.timeouts = RunTimeouts(
            drain: .seconds(1800),
            nodeReady: .seconds(300),
            recover: .seconds(1800)
        )
        simulation.stepDuration = .seconds(40)
        simulation.change { state in
            state.faults.neverReady = 2
            state.scheduleRandom(troubles: 8, within: 2400)
            state.scheduleRandom(colleagues: 4, within: 2400)
        }
        let observer = Mutex(WaitObserver())
        _ = try simulation.runProcess { news in observer.withLock { $0.take(news) } }
        let seen = observer.withLock { $0 }
        #expect(seen.waits > 0, "seed \(seed): nothing was waited for")
        #expect(seen.unexplainedWaits.isEmpty, "seed \(seed): \(seen.unexplainedWaits.prefix(5))")
    }
}
