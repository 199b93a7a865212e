import ArgumentParser
import ClusterModel
import Config
import NodeAccess
import Rollout
import Support
import Testing

@testable import EvenkeelCommands
@testable import Operations

/// Tests the question of a command whose playbook file has changed since the plan was made.
struct OldPlaybookQuestionTests {
    private static let failure = RunEvent.nodeFailed(node: "a", phase: .verifying, reason: "no pod")

    /// - Parameter answer: nil if there is no terminal.
    private static func request(_ action: RunLaunchMode, answer: Bool?) throws -> RunRequest {
        var context = OperationContext.silent
        context.prompts = answer.map { answer in OperationContext.Prompts(secret: { _ in "" }, confirm: { _ in answer })
        }
        let settings = Settings.default
        return RunRequest(
            action,
            settings,
            try SSHAccessResolver(settings, try ClusterOptions.parse([])),
            rules: try RunExecutionOptions.parse([]).executionSettings(over: settings, from: context.time.now),
            in: context
        )
    }

    @Test func `after a failure, a resume at a terminal continues only if the user agrees`() throws {
        let refused = try Self.request(.resume, answer: false)
        #expect(throws: CommandError.self) { try refused.confirmOldPlaybook(after: [Self.failure]) }
        try Self.request(.resume, answer: true).confirmOldPlaybook(after: [Self.failure])
    }

    @Test func `there is no question without a terminal, for an abort or an undo, or without a new failure`() throws {
        try Self.request(.resume, answer: nil).confirmOldPlaybook(after: [Self.failure])
        try Self.request(.abort, answer: false).confirmOldPlaybook(after: [Self.failure])
        try Self.request(.undo(node: "a"), answer: false).confirmOldPlaybook(after: [Self.failure])
        try Self.request(.resume, answer: false).confirmOldPlaybook(after: [Self.failure, .resumed, .interrupted])
    }
}
