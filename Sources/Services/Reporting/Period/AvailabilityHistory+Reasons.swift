import Availability
import ClusterModel

extension AvailabilityHistory {
    /// What can begin an outage, besides the loss of a node. An earlier entry leads to the later ones.
    private static let triggers: [OutageReason.Code] = [.rollout, .eviction, .otherDrain, .podDeleted, .firstStart]
    /// What keeps a pod from serving.
    private static let podProblems: [OutageReason.Code] = [
        .outOfMemory, .failedPull, .crashLoop, .cannotStart, .unschedulable,
    ]
    /// A probe sees the loss of a node this much earlier than the cluster, at most.
    private static let nodeDetectionTime: Duration = .seconds(90)
    /// A node dies between two heartbeats, which are 10 seconds apart.
    private static let halfHeartbeatInterval: Duration = .seconds(5)

    /// Returns why the workload was down, the main reason first. `outage` is the whole outage, also if a report covers
    /// only a part of it.
    func reasons(of id: WorkloadID, during outage: TimeRange) -> [OutageReason] {
        let seen = causesSeen(of: id, during: outage)
        var problems = Self.podProblems.compactMap { code in seen.first { $0.reason.code == code }?.reason }
        // A container that runs out of memory is restarted again and again, which says nothing new.
        if problems.first?.code == .outOfMemory { problems.removeAll { $0.code == .crashLoop } }
        let main = ownWork(affecting: id, during: outage) ?? trigger(among: seen, of: outage)
        if main != nil || !problems.isEmpty { return [main].compactMap(\.self) + problems }
        return [seen.first?.reason ?? lossOfNodes(atStartOf: outage, of: id) ?? unexplained(outage)]
    }

    /// A step can break connections while all pods stay Ready. Then only a probe sees the outage.
    func unexplained(_ outage: TimeRange) -> OutageReason {
        disruptions.failedWork(during: outage).map { OutageReason(.failedMaintenance, subject: $0.node) } ?? .unknown
    }

    /// Explains an outage without recorded causes: for example, one that only a probe saw.
    private func lossOfNodes(atStartOf outage: TimeRange, of id: WorkloadID) -> OutageReason? {
        var nodes = nodesTurnedNotReady(around: outage.start) ?? []
        if workloads[id]?.dataPoint(at: outage.start)?.isDown != true {
            // Requests go to a dead node only until it is NotReady, so an earlier loss does not explain a failed probe.
            let later = nodesTurnedNotReady(around: outage.start + Duration.seconds(55)) ?? []
            nodes.removeAll { !later.contains($0) }
        }
        return nodes.isEmpty ? nil : OutageReason(.nodeNotReady, subject: nodes.joined(separator: ", "))
    }

    /// Returns when an outage by readiness really began. The pods of a dead node look healthy for 40 to 50 seconds.
    func measuredStart(of id: WorkloadID, during outage: TimeRange) -> (at: Instant, source: OutageStartSource) {
        if let reboot = disruptions.reboot(affecting: id, at: outage.start) {
            let isSeenByProbe = isProbed(id, during: TimeRange(from: reboot, to: outage.start))
            if !isSeenByProbe { return (reboot, .reboot) }
        }
        let heartbeats = causesSeen(of: id, during: outage).compactMap(\.lastHeartbeat)
        guard let heartbeat = heartbeats.max(), reasons(of: id, during: outage).first?.code == .nodeNotReady,
            let timeline = workloads[id]
        else { return (outage.start, .readiness) }
        let silence = TimeRange(from: heartbeat + Self.halfHeartbeatInterval, to: outage.start)
        // A probe knows better: pods go on serving if only the node's agent has stopped.
        if silence.isEmpty || isProbed(id, during: silence) { return (outage.start, .readiness) }
        // Only the time counts in which the pods looked as they did just before the outage.
        let lastChange = timeline.dataPoint(at: outage.start + Duration.seconds(-2))
        guard let lastChange, lastChange.observed, !lastChange.isDown else { return (outage.start, .readiness) }
        let start = firstProbeFailure(after: heartbeat).map { min($0, outage.start) } ?? silence.start
        return (max(start, lastChange.at), .nodeHeartbeat)
    }

    private func isProbed(_ id: WorkloadID, during silence: TimeRange) -> Bool {
        probeHistory.contains {
            $0.id.workload == "\(id.namespace)/\(id.name)" && $0.id.interval <= Self.halfHeartbeatInterval * 2
                && $0.timeline.unobservedPeriods(in: silence).duration < Self.halfHeartbeatInterval
        }
    }

    /// A probe of any workload that fails before the next heartbeat is due has seen the loss of the node.
    private func firstProbeFailure(after heartbeat: Instant) -> Instant? {
        let window = TimeRange(from: heartbeat, to: heartbeat + Self.halfHeartbeatInterval * 2 + Duration.seconds(1))
        return probes.flatMap { $0.timeline.downPeriods(in: window) }.map(\.start).filter { $0 > heartbeat }.min()
    }

    private func causesSeen(of id: WorkloadID, during outage: TimeRange) -> [RecordedOutageCause] {
        // The cause and the outage can be recorded by different processes, or the outage by a probe.
        let start = outage.start + Duration.seconds(-2)
        let all = recordedCauses[id, default: []]
        var (low, high) = (0, all.count)
        while low < high {
            let middle = (low + high) / 2
            if all[middle].at < start { low = middle + 1 } else { high = middle }
        }
        return Array(all[low...].prefix { $0.at <= outage.end })
    }

    private func ownWork(affecting id: WorkloadID, during outage: TimeRange) -> OutageReason? {
        if let failure = disruptions.failedMaintenance(affecting: id, during: outage) {
            return OutageReason(.failedMaintenance, subject: failure.node)
        }
        if let cause = disruptions.cause(of: id, at: outage.start) {
            return OutageReason(.eviction, subject: cause.node)
        }
        return disruptions.task(affecting: id, at: outage.start).map { OutageReason(.task, subject: $0.task) }
    }

    private func trigger(among seen: [RecordedOutageCause], of outage: TimeRange) -> OutageReason? {
        let lost = seen.filter { $0.reason.code == .nodeNotReady && $0.at <= outage.start + Self.nodeDetectionTime }
        let nodes = Set(lost.compactMap(\.reason.subject)).sorted()
        if !nodes.isEmpty { return OutageReason(.nodeNotReady, subject: nodes.joined(separator: ", ")) }
        return Self.triggers.compactMap { code in seen.first { $0.reason.code == code }?.reason }.first
    }
}
