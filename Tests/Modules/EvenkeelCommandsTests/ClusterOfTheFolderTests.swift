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
            try await scratch.run(command, exits: 1).says("contains runs from several clusters")
            let jeju = try await scratch.run("status --output json --cluster-name jeju", exits: nil).json.at("run")
            try scratch.configure("cluster: jeju")
            try await scratch.run(command, exits: nil).omits("several clusters").prints(try #require(jeju.string))
        }
    }

    @Test func `a name that two recorded clusters share chooses none`() async throws {
        try await withTwoClusters { scratch in
            try await scratch.shell("cd state/evenkeel; mv busan jeju-12345678; echo 123456789 >jeju-12345678/cluster")
            try scratch.configure("cluster: jeju")
            try await scratch.run("status", exits: 1).says("contains runs from several clusters")
        }
    }

    @Test(arguments: ["status --output json", "history", "history export", "report --output csv"])
    func `a config file or a context selects the records of its cluster`(command: String) async throws {
        try await withTwoClusters { scratch in
            let jeju = try await scratch.run("status --output json --cluster-name jeju", exits: nil).json.at("run")
            try scratch.write("cluster: jeju", to: "jeju.yaml")
            for selector in ["--config jeju.yaml", "--context jeju"] {
                try await scratch.run("\(command) \(selector)", exits: nil).prints(try #require(jeju.string))
            }
        }
    }

    @Test(arguments: ["pause", "skip worker-1", "board", "history"])
    func `the only recorded cluster is not taken for another one`(command: String) async throws {
        try await withTwoClusters { scratch in
            try scratch.remove("state/evenkeel/busan")
            try scratch.write("cluster: seoul", to: "seoul.yaml")
            try await scratch.run("\(command) --config seoul.yaml", exits: 1).says(
                "no history is recorded for this cluster"
            )
        }
    }

    @Test func `the name of a cluster leads to it as its last run did, and never to another one`() async throws {
        try await SSHClusterFixture.with { site in
            try site.scratch.write(
                "{name: nothing, steps: [{name: wait, run: 'true', become: false}]}",
                to: "nothing.yaml"
            )
            try await site.run("plan maintenance --node worker-1 --playbook nothing.yaml --save plan.json")
            try await site.shell("mkdir sites; mv evenkeel.yaml site.yaml")
            try await site.run("run plan.json --config site.yaml")
            let name = try #require(try site.scratch.names(in: "state/evenkeel").first)
            try await site.shell("cd sites; \"$0\" cordon worker-2 --cluster-name \(name)")
            try await site.run("cordon worker-3 --config site.yaml --cluster-name other", exits: 64).says(
                "point to \(name)"
            )
            #expect(await site.cordoned() == ["worker-2"])
        }
    }
}
