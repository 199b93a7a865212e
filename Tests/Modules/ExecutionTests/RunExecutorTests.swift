import ClusterModel
import Config
import Execution
import NodeAPI
import PlanModel
import Rollout
import Synchronization
import TestClocks
import Testing

/// Runs one process against fakes, and checks what it writes to the cluster and the journal, and in which order.
struct RunExecutorTests {
    private let emptied: [RunEvent] = [.firstWave, .cordoned(node: "a"), .drained(node: "a")]
    private let withPod = Cluster(nodes: [.small("a"), .small("b")], pods: [.only(of: "web", on: "a")])

    @Test func `a node is cordoned, maintained and uncordoned under the Lease, with status updates`() async throws {
        let rig = RunExecutorFixture()
        let seen = Mutex<[RunStatus]>([])
        let run = rig.makeExecutor { if case .status(let standing) = $0 { seen.withLock { $0.append(standing) } } }
        #expect(try await run.run() == .finished)
        #expect(await rig.control.writes == ["cordon a", "uncordon a", "release"])
        #expect(await rig.shell.performed == ["a patch"])
        #expect(await rig.journal.events.last == .finished)
        #expect(await rig.journal.hasInOrder("intent cordon", "event cordoned"))
        let statuses = seen.withLock { $0 }
        #expect(statuses.contains { $0.nodes.first?.phase == .inMaintenance })
        #expect(statuses.contains { $0.nodes.first?.step == "patch" })
        #expect(statuses.last?.done == 1)
        #expect(statuses.allSatisfy { $0.wave == 1 && $0.waves == 1 && $0.total == 1 })
    }

    @Test func `notices and retries of a preparation that fails are in the journal`() async throws {
        let shell = FakeShell(.failed) { pass in
            pass.onActivity(.notice(step: "pull", text: "slow mirror"))
            pass.onActivity(.retry(step: "pull", failedAttempt: 1, of: 2, reason: "exit status 3"))
        }
        var rig = RunExecutorFixture(shell: shell)
        (rig.preparations, rig.steps) = ([PlaybookStep(name: "pull", run: "true")], [])
        rig.outline = RunStateMachineConfiguration([["a"]], steps: [])
        rig.outline.nodesToPrepare = ["a"]
        #expect(try await rig.makeExecutor().run().whyHalted != nil)
        #expect(await rig.journal.hasInOrder("event stepNotice", "event stepRetried", "event nodeFailed"))
        #expect(await rig.journal.events.contains(.stepNotice(node: "a", step: "pull", text: "slow mirror")))
    }

    @Test func `a failed step is not repeated, and its node stays cordoned`() async throws {
        let rig = RunExecutorFixture(shell: FakeShell(.failed))
        let run = rig.makeExecutor()
        #expect(try await run.run().whyHalted != nil)
        #expect(await rig.shell.performed == ["a patch"])
        #expect(await rig.control.writes == ["cordon a", "release"])
        #expect(await run.cordonedNodes == ["a"])
    }

    @Test func `a run that crashed after a step does not repeat that step`() async throws {
        let rig = RunExecutorFixture(past: emptied + [.patched])
        #expect(try await rig.makeExecutor().run() == .finished)
        #expect(await rig.shell.performed.isEmpty)
        #expect(await rig.control.writes == ["uncordon a", "release"])
    }

    @Test func `a node that was uncordoned externally while no process was running is skipped`() async throws {
        let rig = RunExecutorFixture(on: FakeControl(withPod), past: emptied)
        #expect(try await rig.makeExecutor().run() == .finished)
        #expect(await rig.control.writes == ["release"])
        #expect(await rig.shell.performed.isEmpty)
        let reasons = await rig.journal.events.compactMap {
            if case .skipped("a", let why, _) = $0 { why } else { nil }
        }
        #expect(reasons.first?.description.contains("uncordoned by someone during maintenance") == true)
    }

    @Test func `a node that a crashed process had uncordoned is cordoned again before any eviction`() async throws {
        let rig = RunExecutorFixture(on: FakeControl(withPod), past: [.firstWave, .cordoned(node: "a")])
        #expect(try await rig.makeExecutor().run() == .finished)
        let writes = await rig.control.writes
        #expect(writes.first == "cordon a" && writes.contains { $0.hasPrefix("evict") }, "\(writes)")
    }

    @Test func `in an upgrade through two versions, a node is prepared for each version`() async throws {
        var rig = RunExecutorFixture(["a", "a"])
        (rig.preparations, rig.steps) = ([PlaybookStep(name: "fetch images", run: "true")], [])
        (rig.outline.steps, rig.outline.nodesToPrepare, rig.judge) = (
            ["a": []], ["a"], AlwaysRejectValidator(reason: "not now")
        )
        for index in 0..<2 { rig.outline.waves[index].version = Version(major: 1, minor: 35 + index) }
        let (prepared, continuation) = AsyncStream<Void>.makeStream()
        let run = rig.makeExecutor { if case .event(.prepared, _) = $0 { continuation.yield() } }
        async let conclusion = run.run()
        for await _ in prepared { break }
        run.interrupt()
        _ = try await conclusion
        #expect(await rig.shell.performed == ["a fetch images", "a fetch images"])
    }

    @Test func `nothing is written if another run holds the Lease`() async throws {
        let rig = RunExecutorFixture(on: FakeControl(leaseHolder: "run-0"))
        await #expect(throws: FatalRunError.leaseHeld(by: "run-0", renewed: nil)) {
            try await rig.makeExecutor().run()
        }
        #expect(await rig.control.writes.isEmpty)
        #expect(await rig.journal.events.isEmpty)
    }

    @Test func `no script starts if the Lease was lost while connecting to the machine`() async throws {
        let (control, time) = (FakeControl(), ManualClock(at: RunSimulation.start))
        let shell = FakeShell { pass in
            time.advanceWithoutWaking(.seconds(6))
            await control.loseLease(to: "run-2")
            try await pass.requestPermission()
        }
        var rig = RunExecutorFixture(on: control, shell: shell)
        rig.time = time
        await #expect(throws: FatalRunError.leaseLost(to: "run-2")) { try await rig.makeExecutor().run() }
        #expect(await shell.performed.isEmpty)
    }

    @Test func `a wave that cannot be proven reports its reason and deadline once`() async throws {
        var rig = RunExecutorFixture()
        rig.judge = AlwaysRejectValidator(reason: "budget web is spent")
        let (waits, continuation) = AsyncStream<RunWaitReason>.makeStream()
        let run = rig.makeExecutor { if case .waiting(let wait, _) = $0 { continuation.yield(wait) } }
        async let conclusion = run.run()
        var iterator = waits.makeAsyncIterator()
        let limit = RunSimulation.start + RunTimeouts().recover
        #expect(await iterator.next() == .unsafeWave(wave: 1, reason: "budget web is spent", until: limit))
        run.interrupt()
        _ = try await conclusion
        continuation.finish()
        #expect(await iterator.next() == nil)
        #expect(await rig.control.writes == ["release"])
    }

    @Test func `Ctrl-C ends the wait for nodes that do not come back, and the run names them`() async throws {
        let (waits, continuation) = AsyncStream<Void>.makeStream()
        let rig = RunExecutorFixture(on: FakeControl(waits: continuation))
        let run = rig.makeExecutor()
        async let conclusion = run.run()
        for await _ in waits { break }
        run.interrupt()
        let reason =
            "a is not back in service yet. The next run will complete the return to service automatically; to do it now, start with `evenkeel uncordon a`"
        let end = try await conclusion
        #expect(end == .halted(reason: "\(reason)"))
        #expect(await rig.journal.events.last == .halted(reason: "\(reason)"))
        #expect(await rig.control.writes.last == "release")
    }

    /// One replica runs on a node that stays in service. The other runs on the primary's node.
    @Test func `only the primary is switched over, once, before its eviction`() async throws {
        let workload = WorkloadID(kind: "StatefulSet", namespace: "data", name: "pg")
        let owner = OwnerReference(kind: "StatefulSet", name: "pg")
        var pods = [("pg-0", "a"), ("pg-1", "a"), ("pg-2", "b")].map { name, node in
            Pod(id: PodID(namespace: "data", name: name), uid: name, node: node, owner: owner, workload: workload)
        }
        pods[0].isPrimary = true
        let cluster = Cluster(nodes: withPod.nodes, pods: pods, workloads: [Workload(id: workload, replicas: 3)])
        let control = FakeControl(cluster)
        let switched = Mutex<[String]>([])
        var rig = RunExecutorFixture(on: control)
        rig.switchOver = { leader, successor in
            let evicted = await control.writes.count { $0.hasSuffix("\(leader.id)") }
            switched.withLock { $0.append("\(leader.id) to \(successor?.node ?? "none") after \(evicted) evictions") }
            return nil
        }
        #expect(try await rig.makeExecutor().run() == .finished)
        #expect(switched.withLock { $0 } == ["data/pg-0 to b after 0 evictions"])
        let evictions = await control.writes.filter { $0.hasPrefix("evict") }.sorted()
        #expect(evictions == ["evict data/pg-0", "evict data/pg-1"])
    }

    // MARK: The user skips a node

    @Test(arguments: [true, false])
    func `skipping a node ends its hanging step, and the other nodes continue`(endsWhenTold: Bool) async throws {
        var rig = RunExecutorFixture(["a", "b"], shell: FakeShell(hangingOn: "a", endsWhenTold: endsWhenTold))
        rig.steps[0].retries = 3
        let run = rig.makeExecutor()
        async let conclusion = run.run()
        await rig.shell.waitUntilHanging()
        await run.skip("a", by: "ops@desk")
        #expect(try await conclusion == .finished)
        let reason = "requested by ops@desk; left cordoned, with 0 of 1 step done"
        #expect(await rig.journal.events.contains(.skipped(node: "a", reason: "\(reason)", code: .byUser)))
        #expect(await !rig.journal.hasInOrder("event nodeFailed"))
        #expect(await rig.shell.performed == ["a patch", "b patch"])
        #expect(await rig.control.writes == ["cordon a", "cordon b", "uncordon b", "release"])
    }

    @Test func `a node that is skipped before its wave stays in service`() async throws {
        let rig = RunExecutorFixture(["a", "b"], shell: FakeShell(hangingOn: "a", endsWhenTold: true))
        let run = rig.makeExecutor()
        async let conclusion = run.run()
        await rig.shell.waitUntilHanging()
        await run.skip("b", by: "ops@desk")
        await rig.shell.release()
        #expect(try await conclusion == .finished)
        #expect(await rig.shell.performed == ["a patch"])
        #expect(
            await rig.journal.events.contains(
                .skipped(node: "b", reason: "requested by ops@desk; not cordoned", code: .byUser)
            )
        )
    }

    @Test func `a skip that ends a step's check keeps its script from starting`() async throws {
        let (checks, checking) = AsyncStream<Void>.makeStream()
        let (skips, skipped) = AsyncStream<Void>.makeStream()
        // The machine reports a running script, so the run waits for the step to end by itself.
        let shell = FakeShell(hangingOn: "a", endsWhenTold: true) { pass in
            checking.yield()
            for await _ in skips { break }
            try await pass.requestPermission()
        }
        let rig = RunExecutorFixture(shell: shell)
        let run = rig.makeExecutor { if case .event(.skipRequested, _) = $0 { skipped.yield() } }
        async let conclusion = run.run()
        for await _ in checks { break }
        await run.skip("a", by: "ops@desk")
        #expect(try await conclusion == .finished)
        #expect(await shell.performed.isEmpty)
    }

    @Test func `a skip ends a preparation that hangs, and the node stays in service`() async throws {
        var rig = RunExecutorFixture(["a", "b"], shell: FakeShell(hangingOn: "a", endsWhenTold: true))
        rig.preparations = [PlaybookStep(name: "pull", run: "true")]
        rig.outline.nodesToPrepare = ["a"]
        let run = rig.makeExecutor()
        async let conclusion = run.run()
        await rig.shell.waitUntilHanging()
        await run.skip("a", by: "ops@desk")
        #expect(try await conclusion == .finished)
        #expect(await rig.control.writes == ["cordon b", "uncordon b", "release"])
    }

    @Test func `the log shows the output of a silent step, and the command that skips its node`() async throws {
        let shell = FakeShell(hangingOn: "a", endsWhenTold: true) { callbacks in
            callbacks.onActivity(.script(limit: .seconds(600)) { "still waiting\n" })
        }
        let rig = RunExecutorFixture(["a", "b"], shell: shell)
        let waits = Mutex<[String]>([])
        let run = rig.makeExecutor {
            if case .waiting(let wait, _) = $0 { waits.withLock { $0.append("\(wait.text)") } }
        }
        async let conclusion = run.run()
        await rig.shell.waitUntilHanging()
        var offer: String? { waits.withLock { $0.first { $0.hasSuffix("`evenkeel skip a`") } } }
        while offer == nil, rig.time.now < RunSimulation.start + .seconds(3600) {
            await rig.time.advance(.seconds(1), whileWaiting: 2)
            _ = await run.status()
        }
        #expect(offer?.contains("output: still waiting") == true)
        #expect(rig.time.now >= RunSimulation.start + .seconds(300))
        await run.skip("a", by: "ops@desk")
        #expect(try await conclusion == .finished)
    }

    @Test func `a skip of the node that must go first only ends its step`() async throws {
        var rig = RunExecutorFixture(["a", "b"], shell: FakeShell(hangingOn: "a", endsWhenTold: true))
        rig.outline.leader = "a"
        let run = rig.makeExecutor()
        async let conclusion = run.run()
        await rig.shell.waitUntilHanging()
        await run.skip("a", by: "ops@desk")
        #expect(try await conclusion.whyHalted?.hasPrefix("a: was skipped by ops@desk") == true)
        #expect(await rig.shell.performed == ["a patch"])
    }

    // MARK: Steering

    private func steering(
        unmarkable: Set<String> = [],
        shell: FakeShell = FakeShell(),
        past: [RunEvent] = []
    ) -> RunExecutorFixture {
        let control = FakeControl(Cluster(nodes: ["a", "b", "c"].map(Node.small)), unmarkable: unmarkable)
        var rig = RunExecutorFixture(["a", "b", "c"], on: control, shell: shell, past: past)
        rig.outline.steers = true
        return rig
    }

    /// The second case simulates a process that was killed while it set the taints.
    @Test(arguments: [[], [RunEvent.steering(nodes: ["b", "c"])]])
    func `steering taints are set before the first cordon, and removed before their node's cordon`(
        past: [RunEvent]
    ) async throws {
        let rig = steering(past: past)
        #expect(try await rig.makeExecutor().run() == .finished)
        let writes = await rig.control.writes
        #expect(Set(writes.prefix(2)) == ["mark b for run-1", "mark c for run-1"])
        let rest = "cordon a, uncordon a, unmark b, cordon b, uncordon b, unmark c, cordon c, uncordon c, release"
        #expect(writes.dropFirst(2).joined(separator: ", ") == rest)
        if past.isEmpty { #expect(await rig.journal.hasInOrder("event steering", "intent steer", "event steered")) }
    }

    @Test func `a halt removes all steering taints`() async throws {
        let rig = steering(shell: FakeShell(.failed))
        #expect(try await rig.makeExecutor().run().whyHalted != nil)
        #expect(await Set(rig.control.writes.suffix(3).dropLast()) == ["unmark b", "unmark c"])
    }

    @Test func `a failure to taint a node is recorded, and the run continues`() async throws {
        let rig = steering(unmarkable: ["b"])
        #expect(try await rig.makeExecutor().run() == .finished)
        let failure = "could not taint b: patch nodes is forbidden"
        #expect(await rig.journal.events.contains(.steered(nodes: ["b", "c"], failure: "\(failure)")))
    }
}
