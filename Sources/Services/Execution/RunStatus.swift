package import ClusterModel
package import Rollout

/// The progress of a run, for display. The process also writes it to the state folder, where other commands read it.
package struct RunStatus: Hashable, Sendable, Codable {
    package var at: Instant
    package var startedAt: Instant
    /// The number of the current wave, from 1. When all waves are done, the number of the last one.
    package var wave: Int
    package var waves: Int
    /// The number of nodes that are finished or skipped.
    package var done: Int
    package var total: Int
    /// The status of each node of the current wave that has not yet recovered from its maintenance. In the wave's
    /// order. Then come other nodes that have failed, stay cordoned after a skip, or are being prepared.
    package var nodes: [NodeRunStatus]
    /// The reason why the whole run is waiting. Nil while the run's nodes make progress.
    package var wait: WaitDescription?
    /// The run's progress at the moment when the current Evenkeel process started or resumed the run.
    package var start: ProgressAtStartOrResume?
    /// The task that the run is working on between two waves.
    package var task: RunningBetweenWavesTaskStatus?
    /// True if no further node starts, because the run is coming to a halt. Otherwise nil.
    package var isStopping: Bool?
    package var versionStep: VersionStepProgress?

    /// True if the end of the run cannot be estimated, because the run stops or some work may hang.
    package func isDelayed(at now: Instant) -> Bool {
        isStopping == true || nodes.contains { $0.runningStep?.isDelayed(at: now) ?? $0.mayHang(at: now) }
            || task?.runningStep?.isDelayed(at: now) == true
    }

    package struct ProgressAtStartOrResume: Hashable, Sendable, Codable {
        package var at: Instant
        /// The number of nodes that were already done when the current process started or resumed the run.
        package var done: Int
        /// The progress since then. Nil until it is counted.
        package var latest: LatestProgress?

        package init(at: Instant, done: Int) { (self.at, self.done) = (at, done) }
    }

    /// Counts the maintenances that the run has finished. Skipped nodes do not count, because they take no time.
    package struct LatestProgress: Hashable, Sendable, Codable {
        /// When `maintained` last changed.
        package var at: Instant
        package var maintained: Int
        /// Includes the nodes that an earlier process has drained and not returned.
        package var maintainedAtStart: Int

        package init(at: Instant, maintained: Int, maintainedAtStart: Int) {
            (self.at, self.maintained, self.maintainedAtStart) = (at, maintained, maintainedAtStart)
        }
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
        start: ProgressAtStartOrResume? = nil,
        task: RunningBetweenWavesTaskStatus? = nil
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
        self.task = task
    }
}

/// The status of one node of the current wave.
package struct NodeRunStatus: Hashable, Sendable, Codable {
    package var node: String
    package var phase: NodePhase
    /// The current or next playbook step. Nil if the node is not in the phase that runs playbook steps.
    package var step: String?
    package var isCordoned: Bool
    /// The number of pods that still have to leave a draining node. Nil if the node is not draining, or if the
    /// cluster's state is not known.
    package var podsLeft: Int?
    /// The time when the node's current phase began. Nil if the node's maintenance has not started.
    package var since: Instant?
    /// The reason why the node cannot begin its next phase yet. Nil if the node is not waiting, or if Evenkeel has not
    /// checked the node yet.
    package var wait: WaitDescription?
    /// The playbook step that is executing on the node now.
    package var runningStep: RunningStepStatus?
    /// True if the run cannot finish without this node, so that a skip does not help. Otherwise nil.
    package var isRequired: Bool?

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

    /// True if the node's step may hang, or if a wait has used up half of its timeout.
    package func mayHang(at now: Instant) -> Bool {
        if let runningStep { return runningStep.mayHang(at: now) }
        guard [.draining, .verifying].contains(phase), let wait, let until = wait.until else { return false }
        return now.since(wait.since) > until.since(now)
    }

    private enum CodingKeys: String, CodingKey {
        case node, phase, step, isCordoned, podsLeft, since, wait, isRequired
        case runningStep = "work"
    }
}

/// A playbook step that is executing on a node.
package struct RunningStepStatus: Hashable, Sendable, Codable {
    package var name: String
    package var since: Instant
    /// The time when the step's current script or reboot times out.
    package var until: Instant?
    /// The median duration of the step on the other nodes of the run. Nil if the step has not finished on any node yet.
    package var medianDuration: Duration?
    /// The last lines of the step's output, without secrets.
    package var output: [String]
    /// True if the step cannot start until another Evenkeel script on the node has ended.
    package var isBlocked: Bool
    /// When the step last printed something. Nil if it has printed nothing.
    package var lastOutputAt: Instant?
    /// The last line of the output that names a part of the work, such as a task of Ansible.
    package var heading: String?
    /// True while the step waits for the machine to return from a reboot.
    package var isMachineAway: Bool?

    /// The line of the output that says best what the step does now.
    package var headline: String? { heading ?? output.last }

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

    package func isDelayed(at now: Instant) -> Bool { isBlocked || isSlow(at: now) }

    /// True if the step is slow, and has also printed nothing for a long time.
    package func mayHang(at now: Instant) -> Bool {
        isSlow(at: now) && isSilent(for: min(slowDuration, Self.defaultSlowDuration), at: now)
    }

    /// The output of an earlier process's script cannot be seen, so a blocked step never counts as silent. Nor does a
    /// reboot of the usual length.
    package func isSilent(for time: Duration = .seconds(10), at now: Instant) -> Bool {
        if isMachineAway == true, !isSlow(at: now) { return false }
        return !isBlocked && now.since(lastOutputAt ?? since) >= time
    }

    /// True if the step takes far longer than it did on other nodes.
    package func isSlow(at now: Instant) -> Bool { now.since(since) >= slowDuration }

    private var slowDuration: Duration { medianDuration.map { max(.seconds(10), $0 * 4) } ?? Self.defaultSlowDuration }

    private static let defaultSlowDuration: Duration = .seconds(300)

    private enum CodingKeys: String, CodingKey {
        case name, since, until
        case medianDuration = "usual"
        case output, isBlocked, lastOutputAt, heading, isMachineAway
    }
}

extension VersionStepProgress {
    /// The finished maintenances of all versions so far. Each version is one pass over the nodes.
    package var maintenancesDone: Int { (number - 1) * nodesTotal + nodesDone }
}
