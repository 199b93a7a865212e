/// A run at one moment, as a page shows it: what `evenkeel status` says, in the languages of the page. Times are in milliseconds
/// since 1970.
struct DashboardState: Hashable, Sendable {
    /// What is said of the run as a whole.
    struct RunHeader: Hashable, Sendable, Encodable {
        var run: String
        var cluster: String
        /// `Upgrade to v1.36.2`.
        var title: BilingualText
        /// As `evenkeel status --output json` has it.
        var state: String
        /// As its screen has it: `HALTED`.
        var stateLabel: BilingualText
        /// `good`, `warn` or `bad`.
        var stateStyle: String
        var reason: BilingualText?
        var startedAt: Int64
        var nodesDone: Int
        var nodesTotal: Int
        /// `12 min left`.
        var timeLeft: BilingualText?
        /// The command that somebody may need next.
        var next: String?

        private enum CodingKeys: String, CodingKey {
            case run, cluster, title, state
            case stateLabel = "word"
            case stateStyle = "look"
            case reason, startedAt, nodesDone, nodesTotal
            case timeLeft = "left"
            case next
        }
    }

    struct Node: Hashable, Sendable, Encodable {
        var node: String
        var wave: Int
        /// As `evenkeel status --output json` has it.
        var phase: String
        /// As its screen has it.
        var state: BilingualText
        var since: Int64?
        /// What happens on it, or what it waits for.
        var text: BilingualText
        var bars: [PhaseBar]
    }

    /// A part of a node's time out of service.
    struct PhaseBar: Hashable, Sendable, Encodable {
        /// `drain`, `service`, `reboot`, `verify`, `return` or `recovery`.
        var part: String
        var from: Int64
        /// Nil while it goes on.
        var to: Int64?
    }

    struct Workload: Hashable, Sendable, Encodable {
        var name: String
        var ready: Int
        var wanted: Int
        /// What its budgets keep at least; nil without one.
        var minReady: Int?
        /// False where nobody can look just now.
        var isObserved: Bool

        private enum CodingKeys: String, CodingKey {
            case name, ready, wanted
            case minReady = "keep"
            case isObserved
        }
    }

    struct LogLine: Hashable, Sendable, Encodable {
        /// Counts from 1 over the whole run.
        var number: Int
        var at: Int64
        var text: BilingualText
    }

    var head: RunHeader
    var nodes: [Node]
    var workloads: [Workload]
    /// The latest lines, the oldest first.
    var log: [LogLine]
}

/// What is new on a board: all of it for a page that has just been opened, else what differs from what it shows.
struct DashboardUpdate: Hashable, Sendable, Encodable {
    /// What the page shows so far is void.
    var isFullState: Bool
    /// The moment of the state, so that a page can go by the clock of the machine that tells it.
    var now: Int64
    var head: DashboardState.RunHeader?
    var nodes: [DashboardState.Node]
    var workloads: [DashboardState.Workload]
    var log: [DashboardState.LogLine]

    /// Nil where nothing is new.
    init?(to state: DashboardState, from shown: DashboardState?, now: Int64) {
        // Nodes and workloads only ever come on top within a run.
        let shown = shown?.head.run == state.head.run ? shown : nil
        isFullState = shown == nil
        self.now = now
        head = state.head == shown?.head ? nil : state.head
        nodes = Self.changed(state.nodes, shown?.nodes ?? [])
        workloads = Self.changed(state.workloads, shown?.workloads ?? [])
        let last = shown?.log.last?.number ?? 0
        log = state.log.filter { $0.number > last }
        if !isFullState, head == nil, nodes.isEmpty, workloads.isEmpty, log.isEmpty { return nil }
    }

    private static func changed<Entry: Hashable>(_ entries: [Entry], _ shown: [Entry]) -> [Entry] {
        // As a rule they stand in the same order.
        if entries.count == shown.count { return zip(entries, shown).filter { $0 != $1 }.map(\.0) }
        let known = Set(shown)
        return entries.filter { !known.contains($0) }
    }

    private enum CodingKeys: String, CodingKey {
        case isFullState = "isWhole"
        case now, head, nodes, workloads, log
    }
}
