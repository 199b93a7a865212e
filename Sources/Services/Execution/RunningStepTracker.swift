package import ClusterModel
import NodeAPI
import Synchronization

/// Tracks the playbook steps that are executing on nodes, and how long earlier steps have taken. Can be used from any
/// thread.
final class RunningStepTracker: Sendable {
    private struct Step {
        var name: String
        var since: Instant
        var until: Instant?
        var isBlocked = false
        var isScriptRunning = false
        var isMachineAway = false
        var lastOutputAt: Instant?
        var output: (@Sendable () -> String)?
    }

    private struct MutexProtectedState {
        var steps: [String: Step] = [:]
        /// The recent durations of each step, by its name.
        var times: [String: [Duration]] = [:]
    }

    private let state = Mutex(MutexProtectedState())

    /// The number of output lines that are shown for a running step.
    private static let maxOutputLines = 5
    /// How programs begin a line that names the next part of their work. These are Ansible's.
    private static let headingPrefixes = ["TASK [", "RUNNING HANDLER [", "PLAY RECAP "]
    /// The number of durations that are kept for each step. More would not improve the median.
    private static let maxSamples = 50

    func begin(_ name: String, on node: String, at now: Instant) {
        state.withLock { $0.steps[node] = Step(name: name, since: now) }
    }

    /// Records that the playbook step on this node has ended.
    ///
    /// - Parameter isDone: true if the step did its work. Only the durations of such steps are used to compute the
    ///   median duration.
    func end(on node: String, isDone: Bool, at now: Instant) {
        state.withLock { state in
            guard let step = state.steps.removeValue(forKey: node), isDone else { return }
            let times = state.times[step.name, default: []] + [now.since(step.since)]
            state.times[step.name] = times.suffix(Self.maxSamples)
        }
    }

    /// A step prints nothing while it waits for permission to start. That time must not count as a sign of a hang.
    func recordEndOfWait(on node: String, at now: Instant) { state.withLock { $0.steps[node]?.lastOutputAt = now } }

    /// The machine counts as away until the step's next script starts there.
    func recordReboot(of node: String) { state.withLock { $0.steps[node]?.isMachineAway = true } }

    func record(_ activity: PlaybookStepProgress, on node: String, at now: Instant) {
        state.withLock { state in
            guard var step = state.steps[node] else { return }
            switch activity {
            case .script(let limit, let output):
                (step.until, step.output, step.isBlocked) = (now + limit, output, false)
                (step.isScriptRunning, step.isMachineAway) = (true, false)
            case .scriptEnded: (step.until, step.isScriptRunning) = (nil, false)
            case .printed: step.lastOutputAt = now
            // Each new attempt to start the script ends the block for a moment, and must not look like a silent step.
            case .busyMachine: (step.until, step.isBlocked, step.lastOutputAt) = (nil, true, now)
            case .reboot(let limit): (step.until, step.isBlocked, step.isScriptRunning) = (now + limit, false, false)
            case .notice, .retry, .output: break
            }
            state.steps[node] = step
        }
    }

    /// The names of the nodes and tasks that have a running step.
    var nodes: [String] { state.withLock { Array($0.steps.keys) } }

    var outputs: [String: RunningStepOutput] {
        state.withLock { $0.steps }.mapValues { step in
            // The last line might end in the middle of a secret, which cannot be masked yet.
            let text = step.output?() ?? ""
            let lines = text.lastIndex(where: \.isNewline).map { String(text[...$0]) }
            return RunningStepOutput(name: step.name, since: step.since, text: lines ?? "")
        }
    }

    func runningStep(on node: String) -> RunningStepStatus? {
        let (step, times) = state.withLock { ($0.steps[node], $0.times) }
        guard let step else { return nil }
        let usual = times[step.name].map { $0.sorted()[$0.count / 2] }
        let output = step.isScriptRunning ? step.output?() ?? "" : ""
        let lines = output.split(whereSeparator: \.isNewline).filter { !$0.allSatisfy(\.isWhitespace) }
        var status = RunningStepStatus(
            name: step.name,
            since: step.since,
            until: step.until,
            medianDuration: usual,
            output: lines.suffix(Self.maxOutputLines).map { String($0.prefix(300)) },
            isBlocked: step.isBlocked
        )
        status.isMachineAway = step.isMachineAway ? true : nil
        status.lastOutputAt = step.lastOutputAt
        let heading = lines.last { line in Self.headingPrefixes.contains(where: line.hasPrefix) }
        status.heading = heading.map { String($0.prefix(300).reversed().drop { "* ".contains($0) }.reversed()) }
        return status
    }
}

/// The output of a playbook step that is still running.
package struct RunningStepOutput: Hashable, Sendable, Codable {
    package var name: String
    package var since: Instant
    /// The last complete lines of the output, without secrets.
    package var text: String

    package init(name: String, since: Instant, text: String) {
        (self.name, self.since, self.text) = (name, since, text)
    }
}

extension RunningStepStatus {
    /// Describes the running step: its duration so far, its timeout, and its last line of output.
    package func text(at now: Instant) -> LocalizableMessage {
        var text: LocalizableMessage = "\u{201C}\(name)\u{201D} running for \(DurationFormatter.text(now.since(since)))"
        if let medianDuration { text = "\(text) (typically \(DurationFormatter.text(medianDuration)) on other nodes)" }
        if isBlocked { return "\(text); blocked by another Evenkeel script that is still running on the machine" }
        if let until, until > now { text = "\(text), times out in \(DurationFormatter.text(until.since(now)))" }
        if isMachineAway == true { return "\(text); the machine is still rebooting" }
        return headline.map { "\(text); output: \($0)" } ?? text
    }
}
