import ClusterModel
import Execution
import NodeAPI
import Rollout
import Simulation
import Synchronization
import TestClocks
import Testing

/// Tests the checks before a script, when their answers are slow or never come.
@Suite(.timeLimit(.minutes(1))) struct SlowStepGuardTests {
    /// A quorum check that finds no problem. It calls `ask` for each question after the validation of the wave.
    private final class SlowQuorum: QuorumChecker {
        private let questions = Atomic(0)
        private let ask: @Sendable (_ number: Int) async throws -> Void

        init(_ ask: @escaping @Sendable (_ number: Int) async throws -> Void) { self.ask = ask }

        var questionsBeforeSteps: Int { questions.load(ordering: .relaxed) - 1 }

        func reasonToStayUp(leaving nodes: [String], in cluster: Cluster) async throws -> LocalizableMessage? {
            let number = questions.add(1, ordering: .relaxed).oldValue
            if number > 0 { try await ask(number) }
            return nil
        }

        func reasonNotRejoined(of machine: String, in cluster: Cluster) -> LocalizableMessage? { nil }
    }

    private let time = ManualClock(at: RunSimulation.start)
    private let control = FakeControl()

    private func fixture(_ quorum: SlowQuorum) -> RunExecutorFixture {
        var fixture = RunExecutorFixture(on: control, shell: FakeShell { try await $0.waitForPermission() })
        (fixture.time, fixture.quorum) = (time, quorum)
        return fixture
    }

    @Test(arguments: [6, 19]) func `a slow answer of etcd is used`(seconds: Int) async throws {
        let quorum = SlowQuorum { [time] _ in time.advanceWithoutWaking(.seconds(seconds)) }
        let fixture = fixture(quorum)
        #expect(try await fixture.makeExecutor().run() == .finished)
        #expect(await fixture.shell.performed == ["a patch"])
        // The run asks before it logs in, and again before the script.
        #expect(quorum.questionsBeforeSteps == 2)
    }

    @Test func `a slow renewal of the Lease is used`() async throws {
        await control.onEachLeaseRequest { [time] in time.advanceWithoutWaking(.seconds(8)) }
        var fixture = RunExecutorFixture(
            on: control,
            shell: FakeShell { [time] stepGuard in
                time.advanceWithoutWaking(.seconds(6))
                try await stepGuard.waitForPermission()
            }
        )
        fixture.time = time
        #expect(try await fixture.makeExecutor().run() == .finished)
        #expect(await fixture.shell.performed == ["a patch"])
    }

    @Test func `no script starts if the Lease was lost while etcd was asked`() async throws {
        let quorum = SlowQuorum { [time, control] number in
            guard number == 2 else { return }
            time.advanceWithoutWaking(.seconds(6))
            await control.loseLease(to: "run-2")
        }
        let fixture = fixture(quorum)
        await #expect(throws: FatalRunError.leaseLost(to: "run-2")) { try await fixture.makeExecutor().run() }
        #expect(await fixture.shell.performed.isEmpty)
    }

    @Test func `an answer of etcd is not used if the computer has slept for longer than the Lease lasts`() async {
        let fixture = fixture(
            SlowQuorum { [time] number in if number == 2 { time.advanceWithoutWaking(.seconds(60)) } }
        )
        let (waits, continuation) = AsyncStream<LocalizableMessage>.makeStream()
        let executor = fixture.makeExecutor {
            if case .waiting(.step(_, let reason), _) = $0 { continuation.yield(reason) }
        }
        let run = Task {
            defer { continuation.finish() }
            return try await executor.run()
        }
        var reasons = waits.makeAsyncIterator()
        #expect(
            await reasons.next()
                == "the run's cluster lock expired during the safety checks, so they are being repeated"
        )
        #expect(await fixture.shell.performed.isEmpty)
        run.cancel()
    }

    @Test func `while etcd is asked, the status names that wait and shows no script`() async throws {
        let (questions, asked) = AsyncStream<Void>.makeStream()
        let (answers, answer) = AsyncStream<Void>.makeStream()
        let quorum = SlowQuorum { number in
            guard number == 2 else { return }
            asked.yield()
            for await _ in answers { break }
        }
        let run = fixture(quorum).makeExecutor()
        async let conclusion = run.run()
        for await _ in questions { break }
        let node = await run.status().nodes.first
        #expect(node?.wait?.reason == "waiting for etcd" && node?.wait?.until != nil)
        #expect(node?.runningStep == nil)
        answer.yield()
        #expect(try await conclusion == .finished)
    }

    @Test func `a node fails without a script if etcd never answers`() throws {
        var simulation = RunSimulation(seed: 2, workers: 1, apps: 2)
        simulation.quorum = SlowQuorum { [clock = simulation.stage] _ in
            try await clock.sleep(until: clock.now + .seconds(86_400))
        }
        let reason = try simulation.runProcess()?.whyHalted
        #expect(
            reason?.contains("the next playbook step is not safe to run: etcd did not respond within 3 min") == true
        )
        #expect(simulation.state.hosts.values.allSatisfy { $0.done.isEmpty })
    }

    @Test func `the output and the timeout of a script that has ended are not shown`() async throws {
        let shell = FakeShell(hangingOn: "a") { stepGuard in
            stepGuard.onActivity(.script(limit: .seconds(60)) { "No such file or directory\n" })
            stepGuard.onActivity(.scriptEnded)
        }
        let run = RunExecutorFixture(shell: shell).makeExecutor()
        async let conclusion = run.run()
        await shell.waitUntilHanging()
        let step = await run.status().nodes.first?.runningStep
        #expect(step?.output == [] && step?.until == nil)
        await shell.release()
        #expect(try await conclusion == .finished)
    }
}
