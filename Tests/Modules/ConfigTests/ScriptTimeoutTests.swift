import Config
import Testing

@Suite struct ScriptTimeoutTests {
    @Test(arguments: [
        ("can kill", #"shift 2; echo "limit $1"; shift; exec "$@""#, "limit 2\nran\n"),
        ("cannot kill", #"[ "$1" != -k ] || exit 1; echo "limit $1"; shift; exec "$@""#, "limit 2\nran\n"),
        ("is ancient", #"[ "$1" = -t ] || exit 1"#, "ran\n"), ("is not there", nil, "ran\n"),
    ])
    func `a script runs with a limited or missing timeout command`(_: String, tool: String?, output: String) throws {
        let machine = try ShellSandbox(programs: tool.map { ["timeout": $0] } ?? [:])
        try machine.run(["ln", "-s", "/bin/sh", "/bin/true", "/bin/cat", "\(machine.folder)/bin"])
        let text = try RemoteScriptRenderer.render("echo ran", environment: [:], timeout: .milliseconds(1500))
        // The rendered script adds folders to `PATH`. On a typical system, none of them contains the real `timeout`.
        let result = try machine.run(["PATH=\(machine.folder)/bin", "sh", "-s"], input: text)
        #expect(result.text == output && result.code == 0)
    }

    @Test(arguments: ShellSandbox.shells)
    func `a script is ended when its time is up`(shell: [String]) throws {
        let text = try RemoteScriptRenderer.render("echo started; sleep 600", environment: [:], timeout: .seconds(1))
        let result = try ShellSandbox().run(shell + ["-s"], input: text)
        // busybox also prints that the script was killed.
        #expect(result.text.hasPrefix("started\n"))
        let outcome = ScriptExitResult(exitCode: result.code, elapsed: .seconds(1), timeout: .seconds(1))
        #expect(outcome == .timedOut)
    }

    @Test(
        arguments: [
            (0, 99, ScriptExitResult.succeeded), (1, 99, .failed(code: 1)), (124, 60, .timedOut), (137, 61, .timedOut),
            (143, 60, .timedOut), (124, 59, .failed(code: 124)), (137, 5, .failed(code: 137)),
            (143, 5, .failed(code: 143)),
        ] as [(Int32, Int, ScriptExitResult)]
    )
    func `an exit code means a timeout only once the time is up`(code: Int32, elapsed: Int, outcome: ScriptExitResult) {
        #expect(ScriptExitResult(exitCode: code, elapsed: .seconds(elapsed), timeout: .seconds(60)) == outcome)
    }
}
