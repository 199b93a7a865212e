import Availability
import ClusterModel
import PlanModel
import Rollout

/// An outage of a workload whose pod stayed on a node while a run worked on that node.
struct OutageOnDrainedNode {
    var workload: WorkloadID
    var node: String
    /// The time in which the workload's downtime counts as planned.
    var plannedTime: TimeRange
    /// When the reboot was ordered. Nil if no reboot began this outage.
    var rebootedAt: Instant?
}

/// The time from the end of a node's drain until the run has returned the node, or has stopped working on it.
private struct WorkOnNode {
    var node: String
    var time: TimeRange
    var reboots: [Instant]

    /// Within this time after a reboot, the node is NotReady, or its kubelet has reported the stopped pods.
    private static let timeToNotice: Duration = .seconds(90)

    /// Returns the outages that began during the work.
    func outages(of id: WorkloadID, _ seen: HealthTimeline) -> [OutageOnDrainedNode] {
        let window = TimeRange(from: time.start, to: time.end + VoluntaryDisruptions.recoveryTimeout)
        var found: [OutageOnDrainedNode] = []
        for outage in seen.outages(in: window) where outage.start < time.end {
            guard let before = seen.dataPoint(at: outage.start + Duration.milliseconds(-1)),
                before.observed, !before.isDown
            else { continue }
            let reboot: Instant? = reboots.last { $0 >= before.at && $0 <= outage.start }
            let rebootedAt: Instant? = reboot.flatMap { outage.start <= $0 + Self.timeToNotice ? $0 : nil }
            let start: Instant = (rebootedAt ?? outage.start) + (Duration.zero - VoluntaryDisruptions.clockTolerance)
            let planned = TimeRange(from: start, to: outage.end)
            found.append(OutageOnDrainedNode(workload: id, node: node, plannedTime: planned, rebootedAt: rebootedAt))
        }
        return found
    }
}

extension RunAvailabilityData {
    /// The node of a pod is not recorded. So either the plan must say that the pod stays, or the cluster must have
    /// shown it on the NotReady node.
    ///
    /// - Parameter notReady: the causes `node-not-ready`, by node.
    func outagesOnDrainedNodes(
        of timelines: [WorkloadID: HealthTimeline],
        notReady: [String: [RecordedOutageCause]]
    ) -> [OutageOnDrainedNode] {
        let staying = workloadsThatStay
        var found: [OutageOnDrainedNode] = []
        for work in workOnNodes {
            let expected: Set<WorkloadID> = staying[work.node] ?? []
            let shown = notReady[work.node, default: []].filter { work.time.containsInstant($0.at) }
            for id in expected.union(shown.map(\.workload)) where !id.runsOnEachNode {
                guard let seen = timelines[id] else { continue }
                for outage in work.outages(of: id, seen) {
                    let isShown = shown.contains { $0.workload == id && outage.plannedTime.containsInstant($0.at) }
                    if isShown || expected.contains(id) { found.append(outage) }
                }
            }
        }
        return found
    }

    /// By node, the workloads that the plan expects to be down with it, because of a waiver or a toleration.
    private var workloadsThatStay: [String: Set<WorkloadID>] {
        let tolerated: Set<String> = Set(plan.findings.filter { $0.rule == .toleratesCordon }.compactMap(\.node))
        let moves: [PlannedPodMove] = tolerated.isEmpty ? [] : plan.waves.flatMap(\.moves)
        let returning: Set<PodID> = Set(moves.filter { $0.from == $0.to && tolerated.contains($0.to) }.map(\.pod))
        var staying: [String: Set<WorkloadID>] = [:]
        for finding in plan.findings where finding.outage != nil {
            guard let node = finding.node, let pod = finding.pod, let workload = finding.workload else { continue }
            if finding.rule == .imageUnavailable || returning.contains(pod) {
                staying[node, default: []].insert(workload)
            }
        }
        return staying
    }

    private var workOnNodes: [WorkOnNode] {
        nodeTimelines.flatMap { node in
            node.workPeriods.map { work in
                let isUncordon = node.outOfServicePeriods.contains { $0.isOver && $0.interval.end == work.time.end }
                let time = work.time.extended(by: isUncordon ? VoluntaryDisruptions.clockTolerance : .zero)
                return WorkOnNode(node: node.name, time: time, reboots: work.reboots)
            }
        }
    }
}

extension WorkloadID {
    /// True for a DaemonSet or a global service.
    var runsOnEachNode: Bool { kind == "DaemonSet" || kind == WorkloadID.globalServiceKind }
}
