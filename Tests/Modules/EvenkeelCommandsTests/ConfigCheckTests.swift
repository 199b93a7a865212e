import Testing

struct ConfigCheckTests {
    @Test func `all errors of all files are reported at once, with their lines`() async throws {
        try await ScratchFolder.with { scratch in
            try scratch.write("kubernetes: {kubeconfig: missing}\nca: missing.pem\n", to: "good.yaml")
            try scratch.write(
                """
                policy:
                  maxOutt: 2
                  waivers: [{rule: nonsense, subject: a, until: 2099-01-01, reason: b}]
                timeouts: {drain: soon}
                """,
                to: "bad.yaml"
            )
            try await scratch.run("config check good.yaml").prints("good.yaml: valid")
            try await scratch.run("config check bad.yaml gone.yaml good.yaml", exits: 1)
                .prints(
                    "bad.yaml:2:3: policy.maxOutt",
                    "bad.yaml:3:1: policy.waivers: \"nonsense\"",
                    "bad.yaml:4:19: timeouts.drain"
                )
                .prints("gone.yaml: no such file", "good.yaml: valid").says("2 of 3 config files")
        }
    }

    @Test func `help explains a key, also as an error names it`() async throws {
        try await ScratchFolder.with { scratch in
            try await scratch.run("help policy.maxOut").prints("may be unavailable at once", "Default: 10%")
            try await scratch.run("help gates[2].at").prints("Value: campaign, waves, nodes, end")
            try await scratch.run("help inputs.TOKEN.secret").prints("inputs.NAME.secret (playbook)")
            try await scratch.run("help perZone").says("evenkeel help policy.perZone")
        }
    }
}
