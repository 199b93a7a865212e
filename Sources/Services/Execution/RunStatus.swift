package import ClusterModel
package import Rollout

/// How far a run has come, for people. Its process also leaves it in the state folder, for commands that look meanwhile.
package struct RunStatus: Hashable, Sendable, Codable {
    package var at: Instant
    package var startedAt: Instant
    /// The present wave's number, from 1; the last one's when all are done.
    package var wave: Int
    package var waves: Int
    /// Nodes that are back for good, of all.
    package var done: Int
    package var total: Int
    /// The present wave's nodes in the wave's order, without those that have recovered.
    package var nodes: [NodeRunStatus]
    /// What the run as a whole waits for; nil where its nodes are at work.
    package var wait: WaitDescription?
    /// Where the run stood when the present process took it up.
    package var start: SessionStart?

    package struct SessionStart: Hashable, Sendable, Codable {
        package var at: Instant
        /// Nodes that were done by then.
        package var done: Int

        package init(at: Instant, done: Int) { (self.at, self.done) = (at, done) }
    }

    package init(
        at: Instant,
        startedAt: Instant,
        wave: Int,
        waves: Int,
        done: Int,
        total: Int,
        nodes: [NodeRunStatus],
        wait: WaitDescription? = nil,
        start: SessionStart? = nil
    ) {
        self.at = at
        self.startedAt = startedAt
        self.wave = wave
        self.waves = waves
        self.done = done
        self.total = total
        self.nodes = nodes
        self.wait = wait
        self.start = start
    }
}

/// One node of the present wave.
package struct NodeRunStatus: Hashable, Sendable, Codable {
    package var node: String
    package var phase: NodePhase
    /// The playbook step that is next or at work; nil outside of its service.
    package var step: String?
    package var isCordoned: Bool
    /// Pods that have to leave a node that drains, as seen last; nil before the first look, and where none has to.
    package var podsLeft: Int?
    /// When the phase began; nil before the first.
    package var since: Instant?
    /// What its next phase waits for; nil where nothing is to be done, or it has not been looked at yet.
    package var wait: WaitDescription?
    /// What is at work on its machine.
    package var runningStep: RunningStepStatus?

    package init(
        node: String,
        phase: NodePhase,
        step: String? = nil,
        isCordoned: Bool,
        podsLeft: Int?,
        since: Instant?,
        wait: WaitDescription? = nil,
        runningStep: RunningStepStatus? = nil
    ) {
        self.node = node
        self.phase = phase
        self.step = step
        self.isCordoned = isCordoned
        self.podsLeft = podsLeft
        self.since = since
        self.wait = wait
        self.runningStep = runningStep
    }

    private enum CodingKeys: String, CodingKey {
        case node, phase, step, isCordoned, podsLeft, since, wait
        case runningStep = "work"
    }
}

/// A step that is at work on a machine.
package struct RunningStepStatus: Hashable, Sendable, Codable {
    package var name: String
    package var since: Instant
    /// When its present script or reboot has failed.
    package var until: Instant?
    /// How long the step took on the other nodes of the run, as a median; nil where it has ended on none.
    package var medianDuration: Duration?
    /// The last lines that it has written, without secrets.
    package var output: [String]
    /// Another script of Evenkeel has to end there first.
    package var isBlocked: Bool

    package init(
        name: String,
        since: Instant,
        until: Instant? = nil,
        medianDuration: Duration? = nil,
        output: [String] = [],
        isBlocked: Bool = false
    ) {
        (self.name, self.since, self.until, self.medianDuration) = (name, since, until, medianDuration)
        (self.output, self.isBlocked) = (output, isBlocked)
    }

    /// It takes far longer than it did elsewhere.
    package func isSlow(at now: Instant) -> Bool {
        let time = now.since(since)
        return time >= .seconds(10) && time >= medianDuration.map { $0 * 4 } ?? .seconds(300)
    }

    private enum CodingKeys: String, CodingKey {
        case name, since, until
        case medianDuration = "usual"
        case output, isBlocked
    }
}
