package import ClusterModel
import PlanModel

/// The facts that a decision still needs before its event goes into the journal, such as why a pod fails.
///
/// The executor gets the answers before it does anything else, so the decision cannot become outdated.
package struct Inquiry: Sendable {
    package enum Question: Sendable {
        /// Stop what still runs on a node that leaves for good, such as Amazon ECS daemon tasks. Normally the first step
        /// does that, but a removal might have none.
        case closeNode(String)
        case runningScript(node: String, step: Int)
        case kubeletWarning(pod: PodID, uid: String)
        /// What the steps have changed on the machine, and might explain its failure.
        case suspects(machine: String)
        /// Save the logs that an eviction or a rollback would lose.
        case logs(machine: String, podUID: String?)
        /// The control for a lost API: whether this computer still reaches the machine.
        case login(machine: String)
        /// Record the versions on the unfinished machines, because no later comparison might come.
        case versions
        /// Wait until the uncordoned nodes accept pods, because no other process would finish their return.
        case returningNodes
    }

    package struct Answers: Sendable {
        package var closingError: String?
        package var script: EarlierScript?
        package var kubeletWarning: String?
        package var suspects: [String] = []
        package var isMachineUnreachable = false
        /// Why some uncordoned nodes accept no pods yet.
        package var unfinishedReturn: LocalizableMessage?

        package init() {}
    }

    package private(set) var questions: [Question] = []
    private let event: RunEvent
    private var failingPod: (pod: Pod, workloads: [WorkloadID])?

    package init(before event: RunEvent, in run: RunView) {
        self.event = event
        switch event {
        case .retired(let node): questions = [.closeNode(node)]
        case .leftCordoned(let node, _) where run.isAborting:
            guard let progress = run.nodes[node], progress.stepBegan else { break }
            questions = [.runningScript(node: node, step: progress.stepsDone)]
        case .nodeFailed(let node, _, _) where run.session.surprises.lostAPI.isOverdue(node, in: run):
            questions = [.login(machine: node), .logs(machine: node, podUID: nil), .suspects(machine: node)]
        case .nodeFailed(let node, let phase, _):
            failingPod = run.nodes[node]?.isSuspected == true ? nil : FailingPods.failingPod(on: node, in: run)
            // Failures of mounts, sandboxes and probes are not in the pod's status.
            if let pod = failingPod?.pod, !pod.ready, !pod.hasKubeletError {
                questions = [.kubeletWarning(pod: pod.id, uid: pod.uid)]
            }
            if phase == .verifying, run.nodes[node]?.isSuspected == false {
                questions.append(.logs(machine: node, podUID: failingPod?.pod.uid))
            }
            if phase == .verifying, failingPod == nil { questions.append(.suspects(machine: node)) }
        case .taskFailed(let task, _) where run.recorded.machinesToCompare.contains(task.name):
            questions = [.suspects(machine: task.name)]
        case .halted: questions = [.versions]
        case .finished, .aborted: questions = [.versions, .returningNodes]
        default: break
        }
    }

    /// Returns the effect that records a rule's event, with an inquiry if it needs one.
    static func effect(recording event: RunEvent, in run: RunView) -> RunEffect {
        let inquiry = Inquiry(before: event, in: run)
        return inquiry.questions.isEmpty && inquiry.failingPod == nil ? .record(event) : .inquire(before: event)
    }

    /// Returns the events of the decision.
    package func events(given answers: Answers) -> [RunEvent] {
        func withSuspects(_ reason: LocalizableMessage) -> LocalizableMessage {
            answers.suspects.isEmpty
                ? reason
                : """
                \(reason); possibly related changes made by the playbook: \
                \(answers.suspects.joined(separator: ", "))
                """
        }
        switch event {
        case .retired(let node):
            return [answers.closingError.map { .nodeFailed(node: node, phase: .returning, reason: "\($0)") } ?? event]
        case .leftCordoned(let node, let reason):
            return [answers.script?.text.map { .leftCordoned(node: node, reason: "\(reason), and \($0)") } ?? event]
        case .nodeFailed(let node, _, _) where answers.isMachineUnreachable:
            return [
                .failureExcused(reason: "the API server is unreachable, and \(node) does not respond over SSH either")
            ]
        case .nodeFailed(let node, let phase, let reason):
            guard let (pod, workloads) = failingPod else {
                return [.nodeFailed(node: node, phase: phase, reason: withSuspects(reason))]
            }
            let cause =
                answers.kubeletWarning.map { "\(pod.id) is failing after the node was uncordoned: \($0)" } ?? reason
            return [
                .podFailed(node: node, pod: pod.id, workloads: workloads), .nodeSuspected(node: node, reason: cause),
            ]
        case .taskFailed(let task, let reason): return [.taskFailed(task: task, reason: withSuspects(reason))]
        default: return [answers.unfinishedReturn.map { .halted(reason: $0) } ?? event]
        }
    }
}
