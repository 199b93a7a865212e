import Foundation

/// Asks the user what servers want to know, for one login at a time. Answers stay only in memory.
package actor SSHQuestioner {
    private let prompt: @Sendable (String) throws -> String
    private let note: @Sendable (String) -> Void
    /// By user: the password that a node has accepted. The next node gets it before the user is asked again.
    private var nodePasswords: [String: String] = [:]
    private var triedPassword: String?
    private var wasAsked = false
    /// True after an empty answer. Otherwise a user with a wrong key would be asked for each node.
    private(set) var hasDeclined = false
    private var isBusy = false
    private var waiting: [CheckedContinuation<Void, Never>] = []

    /// - Parameter prompt: blocks until the user has answered.
    package init(prompt: @escaping @Sendable (String) throws -> String, note: @escaping @Sendable (String) -> Void) {
        (self.prompt, self.note) = (prompt, note)
    }

    /// Runs a login after the earlier ones have ended, so that no server waits for the user's answers to another.
    ///
    /// - Parameter nodeUser: nil for a jump host, which gets no password of a node.
    func during<Value: Sendable>(
        nodeUser: String?,
        _ login: @Sendable (SSHAskpass.Handler?) async throws -> Value
    ) async throws -> (value: Value, wasAsked: Bool) {
        if isBusy { await withCheckedContinuation { waiting.append($0) } }
        (isBusy, wasAsked, triedPassword) = (true, false, nil)
        defer { if waiting.isEmpty { isBusy = false } else { waiting.removeFirst().resume() } }
        let handler: SSHAskpass.Handler = { await self.answer($0, nodeUser: nodeUser) }
        let value = try await login(hasDeclined ? nil : handler)
        if let nodeUser, let triedPassword { nodePasswords[nodeUser] = triedPassword }
        return (value, wasAsked)
    }

    private func answer(_ question: SSHAskpass.Question, nodeUser: String?) async -> String? {
        wasAsked = true
        if question.isNotice {
            note(question.text)
            return ""
        }
        // These are the prompts of `ssh` and of PAM. Any other text can ask for a code that works only once.
        let isPassword = question.text.wholeMatch(of: /\S+'s password|(\(\S+\) )?Password/) != nil
        if isPassword, triedPassword == nil, let known = nodeUser.flatMap({ nodePasswords[$0] }) {
            triedPassword = known
            return known
        }
        for line in question.serverLines { note(line) }
        let typed: String? = await withCheckedContinuation { continuation in
            Thread.detachNewThread { [prompt] in continuation.resume(returning: tryOrLog { try prompt(question.text) })
            }
        }
        // Some gateways only want Enter, after the user has approved the login on a phone.
        if typed == nil || isPassword && typed == "" { hasDeclined = true }
        if isPassword { triedPassword = typed }
        return hasDeclined ? nil : typed
    }
}
