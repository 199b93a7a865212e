import Simulation
import TestSupport
import Testing

/// Tests the commands that read records, on a computer that has the records of two clusters.
struct ClusterOfTheFolderTests {
    private func withTwoClusters(_ body: (ScratchFolder) async throws -> Void) async throws {
        try await ScratchFolder.with { scratch in
            try scratch.makeFolder("state/evenkeel")
            try Project.copy("Tests/Fixtures/Released/c9510a55/finished", to: scratch.path("state/evenkeel/busan"))
            try Project.copy("Tests/Fixtures/Released/c9510a55/paused", to: scratch.path("state/evenkeel/jeju"))
            try await body(scratch)
        }
    }

    @Test(arguments: ["status --output json", "history", "history export", "report --output csv"])
    func `the settings of the working folder choose the cluster`(command: String) async throws {
        try await withTwoClusters { scratch in
            try await scratch.run(command, exits: 1).says("several clusters are recorded")
            let jeju = try await scratch.run("status --output json --cluster-name jeju", exits: nil).json.at("run")
            try scratch.configure("cluster: jeju")
            try await scratch.run(command, exits: nil).omits("several clusters").prints(try #require(jeju.string))
        }
    }

    @Test func `a name that two recorded clusters share chooses none`() async throws {
        try await withTwoClusters { scratch in
            try await scratch.shell("cd state/evenkeel; mv busan jeju-12345678; echo 123456789 >jeju-12345678/cluster")
            try scratch.configure("cluster: jeju")
            try await scratch.run("status", exits: 1).says("several clusters are recorded")
        }
    }
}
