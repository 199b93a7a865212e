import Foundation
import TestSupport
import Testing

/// Tests `evenkeel demo`, the first command that new users try.
struct DemoTests {
    @Test(.thorough) func `the demo succeeds and leaves only the requested record folder`() async throws {
        try await ScratchFolder.with { scratch in
            try await scratch.run("demo --keep record")
                .says("see the run in a browser: http://127.0.0.1:", "The record is kept: evenkeel report --state-dir ")
                .says("was slow. Nodes that were upgraded meanwhile: ", "The bad patch: it stopped at worker-")
                .omits("meanwhile: 0.")
            try await scratch.run("report --state-dir record --output html").prints("worker-4")
            #expect(try scratch.names(in: ".") == ["record"])
        }
    }

    @Test func `a folder with an unfinished run is refused before the fake cluster starts`() async throws {
        try await ScratchFolder.with { scratch in
            try Project.copy("Tests/Fixtures/Released/aedf5816/paused", to: scratch.path("record"))
            try await scratch.run("demo --keep record", exits: 64).says("name another folder").omits(
                "simulated cluster"
            )
        }
    }
}
