import Config
import Testing

@Suite struct PlaybookInputTests {
    private let playbook = Playbook(
        name: "p",
        inputs: [
            PlaybookInput(name: "DIR", default: "/tmp"),
            PlaybookInput(name: "EMPTY"),
            PlaybookInput(name: "TOKEN", description: "the registry's token", required: true, secret: true),
        ],
        stages: []
    )

    @Test func `a given input overrides the default, and an input without either is empty`() throws {
        let values = try playbook.resolveInputs(provided: ["TOKEN": "t", "DIR": "/srv"])
        #expect(values == ["DIR": "/srv", "EMPTY": "", "TOKEN": "t"])
        #expect(try playbook.resolveInputs(provided: ["TOKEN": "t"])["DIR"] == "/tmp")
    }

    @Test func `the error names every invalid input`() {
        let error = #expect(throws: PlaybookInputError.self) {
            try playbook.resolveInputs(provided: ["DIRR": "x", "EMPTY": "a\0b"])
        }
        #expect(
            error?.description == "playbook p: unknown input `DIRR`; did you mean `DIR`?; "
                + "input EMPTY contains a NUL character, which is not allowed in an environment variable; "
                + "input TOKEN (the registry's token) is required: set TOKEN=VALUE"
        )
    }

    @Test func `a value too long for a variable is refused without being shown`() {
        let value = String(repeating: "é", count: RemoteScriptRenderer.maxTextBytes / 2 + 1)
        let error = #expect(throws: PlaybookInputError.self) { try playbook.resolveInputs(provided: ["TOKEN": value]) }
        #expect(error == .invalid(playbook: "p", [.tooLong(name: "TOKEN", bytes: 98306)]))
        #expect(error?.description.contains("é") == false)
    }

    @Test func `an input cannot replace what Evenkeel sets`() {
        let environment = ScriptEnvironmentVariables(node: "w1", role: .worker, targetVersion: "v1.36.2", runID: "r7")
        #expect(
            environment.variables(inputs: ["NODE": "x", "DIR": "/srv"]) == [
                "NODE": "w1", "ROLE": "worker", "FROM_VERSION": "", "TARGET_VERSION": "v1.36.2", "RUN_ID": "r7",
                "UPGRADE_STEP": "", "DIR": "/srv",
            ]
        )
        #expect(Set(ScriptEnvironmentVariables.names) == Set(environment.variables().keys))
    }
}
