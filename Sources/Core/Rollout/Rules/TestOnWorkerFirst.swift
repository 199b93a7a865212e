import ClusterModel
import PlanModel

/// Keeps a worker before the control plane, if the plan had one there. That worker might have been skipped or postponed,
/// or might have needed no change.
struct TestOnWorkerFirst: RunRule {
    /// The validation of a worker's wave can move the control plane to the front again.
    private static let maxReplans = 6

    func decide(in run: inout RunView) -> Decision? {
        let servers = run.session.liveControlPlaneNodes
        guard run.startsWithWorker, !run.recorded.isAdmitted, let wave = run.currentWave, !run.recorded.hasBegun(wave),
            let server = wave.nodes.first(where: servers.contains), PlaybookTest.isPlaybookUntested(for: wave, in: run),
            let cluster = run.cluster
        else { return nil }
        var waves = Array(run.spec.waves.dropFirst(run.waveIndex))
        func mayGoFirst(_ node: String) -> Bool {
            !servers.contains(node) && run.nodes[node]?.phase == .pending
                && !ExternalChanges.isBlockedExternally(node, cluster, in: run)
        }
        guard let index = waves.firstIndex(where: { $0.nodes.contains(where: mayGoFirst) }),
            let worker = waves[index].nodes.first(where: mayGoFirst)
        else { return nil }
        let reason: LocalizableMessage =
            "\(worker) now comes before \(server), so that the playbook is tested on a worker first"
        guard run.recorded.replanCount < Self.maxReplans else {
            return .record(.halted(reason: reason, code: .notProven))
        }
        let first = PlannedWave(
            rounds: waves[index].rounds,
            nodes: [worker],
            isCanary: waves[index].isCanary ? true : nil
        )
        waves[index].nodes.removeAll { $0 == worker }
        let rest = waves.filter { !$0.nodes.isEmpty }.map(PlannedWave.init)
        return .record(run.recorded.replanEvent(reason: reason, waves: [first] + rest))
    }
}
