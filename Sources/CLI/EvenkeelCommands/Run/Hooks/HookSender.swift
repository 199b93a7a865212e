import ClusterModel
import Config
import Foundation
import HTTP
import Monitoring
import Operations
import Support

/// Delivers one notification to one hook (a webhook or a command from the settings), with retries.
struct HookSender: Sendable {
    let time: any WallClock
    let authorities: String?
    let note: @Sendable (String) -> Void

    /// Sends the message to the hook (a webhook or a command), and retries after a failure. Returns true if the hook
    /// has accepted the message.
    @discardableResult
    func deliver(_ message: HookRunner.NotificationPayload, to hook: HookSettings) async -> Bool {
        let body: any Encodable = hook.body?.filled(with: message.templateValues) ?? message
        guard let json = tryOrLog({ try PrintableJSON.text(of: body) }) else { return false }
        var problem = ""
        for attempt in 0...hook.retries {
            if attempt > 0 {
                let delay = Duration.seconds(1 << min(attempt - 1, 4))
                DebugLog.retry(
                    "hook",
                    attempt: attempt,
                    delay: delay,
                    reason: "the hook failed",
                    ["event": "\(message.event)"]
                )
                guard (try? await time.sleep(until: time.now + delay)) != nil else { return false }
            }
            guard let failure = await failure(of: hook, json) else { return true }
            problem = failure
        }
        // Print no error if the delivery was cancelled. All undelivered messages are reported together later.
        if Task.isCancelled { return false }
        note("evenkeel: could not send the `\(message.event)` event to a hook: \(problem)")
        return false
    }

    private func failure(of hook: HookSettings, _ json: String) async -> String? {
        do {
            switch hook.target {
            case .command(let script):
                return try await ShellCommandRunner.failure(
                    of: script,
                    variables: [:],
                    input: json,
                    timeout: hook.timeout
                )
            case .webhook(let url):
                let request = HTTPRequest(
                    .POST,
                    url,
                    headers: [("Content-Type", "application/json")],
                    body: Array(json.utf8),
                    timeout: hook.timeout,
                    logLabel: HTTPRequestLogDescription("hook")
                )
                let proxy = URL(string: url).flatMap {
                    HTTPProxyResolver.proxyURL(for: $0, in: ProcessInfo.processInfo.environment)
                }
                let client = HTTPClient(.forQueries(extraCAFile: authorities, proxy: proxy))
                let answer = try await client.send(request)
                return answer.status < 300 ? nil : "\(url.urlWithoutPath) returned \(answer.status)"
            }
        } catch {
            guard case .webhook(let url) = hook.target,
                let problem = ConnectionErrorMessage(error, to: url.urlWithoutPath)
            else {
                return "\(error)"
            }
            return "\(problem)"
        }
    }
}
