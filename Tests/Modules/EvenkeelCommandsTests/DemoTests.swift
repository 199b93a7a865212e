import Foundation
import Operations
import TestClocks
import TestSupport
import Testing

@testable import EvenkeelCommands

/// Tests `evenkeel demo`, the first command that new users try.
struct DemoTests {
    @Test(.thorough) func `the demo succeeds and leaves only the requested record folder`() async throws {
        try await ScratchFolder.with { scratch in
            try await scratch.run("demo --state-dir record")
                .says(
                    "dashboard available at http://127.0.0.1:",
                    "The run's records were kept. To view the report, run: evenkeel report --state-dir "
                )
                .says(
                    "was slow, but the run kept going and upgraded ",
                    "Bad patch: the run halted at worker-"
                )
                .says("rolled back and uncordoned")
                .omits("and upgraded 0 of the other nodes", "no runs are recorded")
            try await scratch.run("report --state-dir record --output html").prints("worker-4")
            #expect(try scratch.names(in: ".") == ["record"])
        }
    }

    @Test func `a folder with an unfinished run is refused before the fake cluster starts`() async throws {
        try await ScratchFolder.with { scratch in
            try Project.copy("Tests/Fixtures/Released/c9510a55/paused", to: scratch.path("record"))
            try await scratch.run("demo --state-dir record", exits: 64).says("delete the directory, or use another one")
                .omits(
                    "simulated cluster"
                )
        }
    }

    @Test func `a demo that does not end is stopped, and says that the computer is too slow`() async {
        let time = ManualClock()
        async let error = #expect(throws: CommandError.self) {
            try await DemoTimeLimit(time: time) { 1 }.run { try await ManualClock().sleep(until: time.now) }
        }
        await time.advance(DemoTimeLimit.limit, whileWaiting: 1)
        #expect(
            await error?.description.starts(with: /the demo timed out after .+ because this host is too slow/) == true
        )
    }

    @Test(arguments: [(0.02, true), (0.9, false)])
    func `a failure of the demo is blamed on the computer only if it is busy`(share: Double, isBlamed: Bool) async {
        let error = await #expect(throws: CommandError.self) {
            try await DemoTimeLimit(time: ManualClock()) { share }.run { throw CommandError("the run failed") }
        }
        #expect(error?.description.contains("the run failed") == true)
        #expect(error?.description.contains("heavy load on this host") == isBlamed)
    }
}
