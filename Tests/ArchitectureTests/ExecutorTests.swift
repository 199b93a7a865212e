import Testing

/// The executor only performs. The state machine decides, from one loop.
struct ExecutorTests {
    private static let mainLoop = "Sources/Services/Execution/Executor/RunExecutor.swift"
    private static let verdicts =
        "nodeFailed|skipped(?=\\(\\s*node)|leftCordoned|halted|drifted|gateFailed|taskFailed|taskSkipped"
    /// These repeat a verdict of the journal: shortened for the screen, from the cluster's copy, and as a rehearsal's result.
    private static let readers = [
        "/RunProgressDisplay.swift", "/RunStateStoredInCluster+Replay.swift", "/SimulatedRun.swift",
    ]

    private static func filesOutsideRollout() throws -> [SourceFile] {
        try SourceFile.all(in: "Sources").filter { !$0.path.hasPrefix("Sources/Core/Rollout/") }
    }

    /// An event is made with the label of its first value. A pattern has none.
    private static func verdicts(in file: SourceFile) throws -> [String] {
        let event = try Regex(#"\.(\#(verdicts))\(\s*(node|reason|gate|task):(?! let| _)|FailedAttempt\("#)
        return file.text.matches(of: event).map { String(file.text[$0.range]) }
    }

    @Test func `only the main loop has the state machine`() throws {
        let users = try Self.filesOutsideRollout().filter {
            $0.text.contains(/\b(RunStateMachine|stateMachine)\b/.wordBoundaryKind(.simple))
        }
        #expect(users.map(\.path) == [Self.mainLoop])
    }

    @Test func `only Rollout fails, skips or halts anything`() throws {
        for file in try Self.filesOutsideRollout() where !Self.readers.contains(where: file.path.hasSuffix) {
            #expect(try Self.verdicts(in: file) == [], "\(file.path)")
        }
    }

    @Test(arguments: [
        ("return [.nodeFailed(node: node, phase: .draining, reason: why)]", true),
        ("try await record(\n    .halted(\n        reason: why", true), ("throw FailedAttempt(.loss, why)", true),
        ("if case .nodeFailed(let node, _, _) = event {", false), ("case .halted(reason: let why):", false),
    ])
    func `a verdict is found, and a pattern is not`(code: String, isVerdict: Bool) throws {
        #expect(try Self.verdicts(in: SourceFile(path: "", text: code)).isEmpty != isVerdict)
    }

    @Test func `no type of a run has more than eight extension files`() throws {
        let files = try ["Core/Rollout", "Services/Execution"].flatMap { try SourceFile.all(in: "Sources/\($0)") }
        for type in ["RunExecutor", "RunStateMachine", "RunView", "RunSession"] {
            #expect(files.count { $0.text.contains("\nextension \(type) {") } <= 8, "\(type)")
        }
    }
}
