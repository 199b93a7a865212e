import ClusterModel
import Execution
import Planning
import Reporting
import Rollout

/// What happened in one run, or to one node in it.
struct RunEventLog: Encodable, Sendable {
    struct Entry: Encodable, Sendable {
        var at: String
        var node: String?
        var text: String
    }

    var run: String
    var cluster: String
    var startedAt: String
    var startedBy: String
    var plan: String
    var state: RunHistory.State
    var reason: String?
    var waivers: [String]
    /// How the node stands, of a node's story.
    var now: String?
    var entries: [Entry]

    /// - Parameter node: whose story it is; nil for the whole run.
    init(_ story: RunHistory, of node: String?) {
        entries = story.events.flatMap { entry -> [Entry] in
            guard node == nil || entry.event.concerns(node ?? "", in: story) else { return [] }
            return RunLogFormatter(isVerbose: true).texts(for: entry.event).map {
                Entry(at: "\(entry.at)", node: entry.event.node, text: TerminalText.plain($0))
            }
        }
        run = story.record.id
        cluster = story.record.cluster
        startedAt = "\(story.record.startedAt)"
        startedBy = story.record.startedBy
        plan = story.hash
        state = story.state
        reason = story.reason
        waivers = story.waivers.filter { node == nil || $0.contains(node ?? "") }
        now = node.map { story.words.text(of: $0) }
    }

    /// For people: a line for each event, with its time as the clocks of a zone show it.
    func text(_ clock: ZonedTimeFormatter) -> String {
        func time(_ text: String) -> String {
            Instant(text: text).map { "\(clock.day($0).dropLast(5))\(clock.time($0))" } ?? text
        }
        var lines = ["\(run) on \(cluster): \(state.words)"]
        lines.append("begun \(time(startedAt)) (\(clock.name)) by \(startedBy), plan \(plan)")
        if let reason { lines.append(TerminalText.plain(reason)) }
        lines += waivers.map { "waiver: \(TerminalText.plain($0))" }
        lines += entries.map { "\(time($0.at))  \($0.text)" }
        if let now { lines.append("now: \(TerminalText.plain(now))") }
        return lines.joined(separator: "\n")
    }
}

extension RunEvent {
    /// Whether it belongs to the node's story: its own, its wave's, and who took the run up or stopped it.
    fileprivate func concerns(_ node: String, in story: RunHistory) -> Bool {
        if let subject = self.node { return subject == node }
        switch self {
        case .waveAdmitted(let wave, _), .waveFinished(let wave):
            return story.rollout.outline.waves.first { $0.number == wave }?.nodes.contains(node) == true
        case .steering, .steered: return false
        default: return true
        }
    }
}
