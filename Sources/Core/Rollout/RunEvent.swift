package import ClusterModel
package import Planning

/// Something that happened in a run. A run's state is the fold over its events, and they are all the journal keeps.
package enum RunEvent: Hashable, Sendable, Codable {
    /// The wave's proof held on the live cluster; `healthy` is what each workload had at that moment.
    case waveAdmitted(wave: Int, healthy: [WorkloadHealth])
    /// Pods did not land where the plan had them, so what remains was planned anew, inside the same policy.
    case replanned(reason: String, waves: [PlannedWave])
    /// The node of a wave to come starts with the present one, as its own proof held beside the nodes that are out;
    /// `healthy` is what the workloads of its pods had at that moment.
    case joined(node: String, healthy: [WorkloadHealth])
    /// All that the playbook has for the node before it leaves service is done.
    case prepared(node: String, steps: [StepReport])
    /// What the node has ready, and must have again when it comes back.
    case measured(node: String, fitness: NodeReadiness)
    /// The run took the node from the scheduler.
    case cordoned(node: String)
    /// The API server agreed to let the pod go.
    case evictionAdmitted(node: String, pod: PodID, uid: String)
    /// The pod was deleted past its budgets, as a waiver of the plan lets the run do.
    case deletionAdmitted(node: String, pod: PodID, uid: String, waiver: String)
    /// The API server refused for now.
    case evictionRefused(node: String, pod: PodID, uid: String, reason: String, retryAt: Instant)
    /// The pod is no longer there.
    case podGone(node: String, pod: PodID, uid: String)
    /// Nothing that can be evicted is left on the node; where it leaves for good, that runs elsewhere.
    case drained(node: String)
    /// A step is about to reboot the machine that has this boot id.
    case rebooting(node: String, step: Int, bootID: String)
    case stepFinished(node: String, step: Int, report: StepReport)
    /// A pod has started on the node, with its network, since the node's last step. `pod` is nil for the probe pod.
    case podStarted(node: String, pod: PodID?)
    /// No probe pod can check the node, so the first pod that starts there is the proof. `reason` is nil if the
    /// orchestrator has no probe pods.
    case probeUnavailable(node: String, reason: String?)
    /// A step has written a line that begins with `evenkeel-notice: `; `text` is the rest of it.
    case stepNotice(node: String, step: String, text: String)
    /// An attempt at a step has failed, and the next one follows. `attempts` is how many the playbook allows.
    case stepRetried(node: String, step: String, failedAttempt: Int, attempts: Int, reason: String)
    /// The node is Ready, and at the version that was asked for.
    case verified(node: String)
    /// The run gave the node back to the scheduler.
    case uncordoned(node: String)
    /// The node takes pods already, and nobody saw since when: somebody has given it back, or a process that died then.
    case foundOpen(node: String)
    /// The workloads that the node had carried are as healthy as before; its wave goes on with other nodes.
    case recovered(node: String)
    /// The node has left service for good, and stays cordoned.
    case retired(node: String)
    /// `heir` has all that people had given the node; `gained` is what was new to it.
    case inherited(node: String, heir: String, gained: [String])
    /// The node has left service for good, and its Node object is deleted.
    case deleted(node: String)
    /// The node's machine is off, as `proof` says: from here on its pods are removed without it.
    case declaredOff(node: String, proof: String)
    /// etcd does not count the node's member any more.
    case memberRemoved(node: String, member: String)
    /// The cluster has removed the pods of a node whose machine is off, and detached their volumes.
    case evacuated(node: String)
    /// All nodes of the wave are back, and its workloads as healthy as before it.
    case waveFinished(wave: Int)
    /// From here on these nodes may carry the steering mark.
    case steering(nodes: [String])
    /// Exactly these nodes carry the steering mark; `trouble` says where it could not be set.
    case steered(nodes: [String], trouble: String?)
    case nodeFailed(node: String, phase: NodePhase, reason: String)
    /// A node of the cluster turned NotReady. It does not have to be a node of the plan.
    case nodeNotReady(node: String, message: String?, inMaintenance: Bool)
    case nodeReadyAgain(node: String)
    /// A person wants the run to do without the node, and to continue with the others.
    case skipWanted(node: String, by: String)
    /// Somebody asked the run to stop.
    case interrupted
    /// Says who has asked. `who` is USER@HOST or an order, where that is known. `interrupted` follows.
    case stopRequested(by: StopRequestSource, who: String?)
    /// Nothing is in flight any more and nothing new will start.
    /// `code` is nil only in journals of older releases.
    case halted(reason: String, code: HaltCode? = .other)
    case resumed
    case finished
    /// A process took the run up.
    case takenUp(by: RunSession)
    /// Nothing new starts for now.
    case held(reason: String)
    /// Somebody asked a stopping run to come to its halt without finishing the playbook on nodes that are at work.
    case hurried
    /// Somebody gave the campaign up: what is owned goes back to service where that is safe.
    case aborting(by: String)
    /// What the step had done on the node is about to be taken back: from here on only part of it may be there.
    case undoing(node: String, step: Int)
    /// What the step had done on the node is taken back.
    case undone(node: String, step: Int, report: StepReport)
    /// An abort leaves the node cordoned, as giving it back would not be safe.
    case left(node: String, reason: String)
    /// The campaign is over for good; nodes that were left are named before.
    case aborted
    /// The gate is open, at this place of the campaign.
    case gateOpened(gate: String, place: GatePointInRun)
    /// The gate did not open in time, or somebody said no: nothing new starts.
    case gateClosed(gate: String, place: GatePointInRun, reason: String)
    /// The cluster is no longer as it was planned for, and the policy is to halt then.
    case drifted(reason: String)
    /// The campaign goes on without the node. `code` is nil only in journals of older releases.
    case skipped(node: String, reason: String, code: SkipCode? = .other)
    /// After the last wave a pod is to move to an emptier node; so full are the nodes before that.
    case relocating(PodRelocation, NodeUtilizationRange)
    /// Its workload is whole again; `hasLeft` is false where the scheduler chose the same node.
    case relocated(pod: PodID, hasLeft: Bool)
    /// No further pod is moved.
    case rebalanced(RebalanceSummary)
}

extension RunEvent {
    /// The node that it is about; nil where it is about more.
    package var node: String? {
        switch self {
        case .cordoned(let node), .evictionAdmitted(let node, _, _), .evictionRefused(let node, _, _, _, _),
            .deletionAdmitted(let node, _, _, _), .podGone(let node, _, _), .drained(let node),
            .rebooting(let node, _, _), .stepFinished(let node, _, _), .verified(let node), .uncordoned(let node),
            .foundOpen(let node), .recovered(let node), .retired(let node), .deleted(let node),
            .inherited(let node, _, _), .stepNotice(let node, _, _), .stepRetried(let node, _, _, _, _),
            .declaredOff(let node, _),
            .memberRemoved(let node, _), .evacuated(let node), .measured(let node, _),
            .prepared(let node, _), .nodeNotReady(let node, _, _), .nodeReadyAgain(let node),
            .podStarted(let node, _), .probeUnavailable(let node, _),
            .nodeFailed(let node, _, _), .undoing(let node, _), .undone(let node, _, _), .left(let node, _),
            .skipped(let node, _, _), .skipWanted(let node, _),
            .joined(let node, _), .gateOpened(_, .node(let node)), .gateClosed(_, .node(let node), _):
            node
        default: nil
        }
    }
}

extension RunEvent {
    /// True if the event only records the Ready condition of a node, and is no action of the run.
    package var isReadinessChange: Bool {
        switch self {
        case .nodeNotReady, .nodeReadyAgain: true
        default: false
        }
    }

    /// It is about one pod on the way, and brings its node no further.
    package var isEvictionEvent: Bool {
        switch self {
        case .evictionAdmitted, .deletionAdmitted, .evictionRefused, .podGone: true
        default: false
        }
    }
}

/// Where in a campaign a gate stands.
package enum GatePointInRun: Hashable, Sendable, Codable {
    case campaign
    case wave(Int)
    /// Before the node goes back to service.
    case node(String)
    case end
}

/// Who took a run up, from where, and with what.
package struct RunSession: Hashable, Sendable, Codable {
    /// USER@HOST.
    package var user: String
    package var process: Int
    /// The program's release.
    package var release: String
    /// SHA-256 of the plan file, in hexadecimal.
    package var plan: String
    /// The playbook's steps for each group of nodes that has the same ones.
    package var steps: [PlaybookStepNamesForNodes]
    /// The playbook's inputs, without the secret ones.
    package var inputs: [String: String]
    /// SHA-256 of each file that the run brings to nodes, in hexadecimal; nil where there is none, or too many.
    package var files: [String: String]?
    /// Nil in journals of older releases.
    package var conditions: RunStartConditions?

    package init(
        user: String,
        process: Int,
        release: String,
        plan: String,
        steps: [PlaybookStepNamesForNodes],
        inputs: [String: String] = [:],
        files: [String: String]? = nil
    ) {
        self.user = user
        self.process = process
        self.release = release
        self.plan = plan
        self.steps = steps
        self.inputs = inputs
        self.files = files
    }

    private enum CodingKeys: String, CodingKey {
        case user = "who"
        case process, release, plan, steps, inputs, files
        case conditions = "terms"
    }
}

/// The names of the playbook's steps on these nodes.
package struct PlaybookStepNamesForNodes: Hashable, Sendable, Codable {
    package var nodes: [String]
    package var steps: [String]

    package init(nodes: [String], steps: [String]) {
        self.nodes = nodes
        self.steps = steps
    }

    /// One list for all nodes that have the same steps, in a fixed order.
    package static func lists(of steps: [String: [String]]) -> [PlaybookStepNamesForNodes] {
        let groups = Dictionary(grouping: steps.keys.sorted()) { steps[$0, default: []] }
        return groups.map { PlaybookStepNamesForNodes(nodes: $0.value, steps: $0.key) }
            .sorted { ($0.nodes.first ?? "") < ($1.nodes.first ?? "") }
    }
}

/// A wave as a journal keeps it.
package struct PlannedWave: Hashable, Sendable, Codable {
    package var rounds: Int
    package var nodes: [String]
    /// The version that the wave brings its nodes to, as `v1.36.2`, where it is not the campaign's own.
    package var version: String?
    /// Nil but for a canary.
    package var isCanary: Bool?

    package init(rounds: Int, nodes: [String], version: String? = nil, isCanary: Bool? = nil) {
        self.rounds = rounds
        self.nodes = nodes
        self.version = version
        self.isCanary = isCanary
    }

    package init(_ wave: Wave) {
        self.init(
            rounds: wave.rounds,
            nodes: wave.nodes,
            version: wave.version.map { "\($0)" },
            isCanary: wave.isCanary ? true : nil
        )
    }
}

/// How many healthy pods a workload had.
package struct WorkloadHealth: Hashable, Sendable, Codable {
    package var workload: WorkloadID
    package var healthy: Int
    /// How many of them wait for their own node's return, by a waiver; nil where none does.
    package var waiting: Int?

    package init(workload: WorkloadID, healthy: Int, waiting: Int? = nil) {
        self.workload = workload
        self.healthy = healthy
        self.waiting = waiting
    }
}

/// What a playbook step did on a node.
package struct StepReport: Hashable, Sendable, Codable {
    package enum Outcome: String, Hashable, Sendable, Codable {
        case done
        /// The step's check said that there was nothing to do.
        case alreadyDone
        case failed
    }

    package var name: String
    package var outcome: Outcome
    package var attempts: Int
    /// The end of what it wrote, standard error included.
    package var output: String
    /// Why it failed, in one line.
    package var failure: String?
    /// The step's own undo has run after its last attempt: nothing of the step is left.
    package var isUndone: Bool?
    /// What the machine calls its boot after a reboot that the step has brought; nil for a step that brings none.
    package var bootID: String?
    /// Which machine it was, see machine-id(5); nil where it does not tell.
    package var machineID: String?

    package init(name: String, outcome: Outcome, attempts: Int = 1, output: String = "", failure: String? = nil) {
        self.name = name
        self.outcome = outcome
        self.attempts = attempts
        self.output = output
        self.failure = failure
    }
}

extension StepReport {
    private static let maxLineLength = 300

    /// Why it failed, in one line, with what the program it ran said of that.
    package var failureMessage: String { "step \u{201C}\(name)\u{201D}: \(cause)" }

    /// The same without the step's name.
    package var cause: String {
        let end = errorLines.map { ": \($0.drop(while: \.isWhitespace).prefix(Self.maxLineLength))" }.joined()
        return "\(failure ?? "failed")\(end)"
    }

    /// The first two of its last lines that are marked as errors or else speak of a failure, and without any the very last
    /// one: many programs end with a hint.
    private var errorLines: [Substring] {
        let lines = output.split(whereSeparator: \.isNewline).filter { !$0.allSatisfy(\.isWhitespace) }
        func last(where matches: (String) -> Bool) -> [Substring]? {
            let found = lines.suffix(8).filter { matches($0.lowercased()) }.prefix(2)
            return found.isEmpty ? nil : Array(found)
        }
        // As kubeadm marks what its checks have found, before the error that sums it up.
        return last { $0.contains("[error") } ?? last { text in Self.errorPrefixes.contains { text.hasPrefix($0) } }
            ?? last { text in Self.failureKeywords.contains { text.contains($0) } } ?? Array(lines.suffix(1))
    }

    private static let errorPrefixes = ["error:", "fatal:", "e: "]

    private static let failureKeywords = [
        "error", "fail", "cannot", "can't", "could not", "couldn't", "unable", "denied", "no such", "not found",
        "no space", "refused", "timed out", "invalid",
    ]
}

/// Where a node stands in its way out of service and back.
package enum NodePhase: String, Hashable, Sendable, Codable, CaseIterable {
    case pending = "waiting"
    case admitted, draining
    case inMaintenance = "servicing"
    case verifying, returning, returned, recovered, failed
    /// The campaign goes on without it: gone, or served already by somebody else.
    case skipped

    /// As in "failed while …": what fails on a node that waits for its wave is its preparation.
    package var text: String { self == .pending ? "being prepared" : rawValue }
}
