import Availability
package import ClusterModel
import Planning
package import Rollout

extension AvailabilityReport {
    /// The summary of one run in the period.
    package struct Run: Hashable, Sendable, Codable {
        package var id: String
        package var purpose: String
        /// The display name, if the run is a rollback or a reversible control-plane upgrade. `purpose` is "service" for
        /// both, so it does not help.
        package var label: LocalizableMessage?
        package var startedBy: String
        package var approvals: [RunApproval]?
        package var startedAt: String
        /// The time when the run ended. Nil while the run is in progress.
        package var endedAt: String?
        package var state: SingleRunReport.Run.State
        package var reason: LocalizableMessage?
        package var seconds: Double
        package var nodes: Int
        package var returned: Int
        package var failed: Int
        /// The nodes that the user selected for the run, but that were skipped.
        package var skippedNodes: [SkippedNodeEntry]
        /// Every node that turned NotReady during the run; absent if none did.
        package var nodesNotReady: [NodeNotReadyPeriod]?
        /// The nodes that are back in service, but have not yet shown that they can start a pod. Nil if there are none.
        package var nodesUnproven: [String]?
        /// The nodes that are back in service with their steps undone. Nil if there are none.
        package var nodesUndone: [String]?
        package var evidence: HealthEvidence?
        package var changes: [ChangeOnMachines]?
        /// The lines that playbook steps wrote for the report. Nil if there are none.
        package var notices: [ReportNoteFromPlaybookStep]?
        package var evictions: Int
        package var refusals: Int
        /// The total number of retries of playbook steps in the run.
        package var retries: Int
        /// The seconds that the run waited between waves, for its safety checks and for the user's configured
        /// conditions.
        package var secondsWaiting: Double
        package var nodeMeanTimeOut: Double?
        /// The average number of times that each moved pod was evicted. Nil before the run has finished.
        package var movesPerPod: Double?
        package var waves: [Wave]
        package var maintenances: [NodeMaintenance]
        /// The work between the waves: run-once playbook steps, and the maintenance of machines that are no Nodes. Nil
        /// if the run has none.
        package var tasks: [BetweenWavesTaskSummary]?

        private enum CodingKeys: String, CodingKey {
            case id, purpose, label, startedBy, startedAt, endedAt, state, reason, seconds, nodes, returned, failed
            case skippedNodes = "leftOut"
            case nodesNotReady, nodesUnproven, notices, evictions, refusals, retries, secondsWaiting, nodeMeanTimeOut,
                movesPerPod, waves, tasks, evidence, changes, approvals, nodesUndone
            case maintenances = "services"
        }
    }

    package struct Wave: Hashable, Sendable, Codable {
        package var number: Int
        package var from: String
        package var to: String
        package var finished: Bool
    }

    /// The maintenance of one node, with the duration of each phase in seconds.
    package struct NodeMaintenance: Hashable, Sendable, Codable {
        package var node: String
        package var wave: Int
        package var state: NodePhase
        package var outOfService: Double
        package var drain: Double
        package var service: Double
        /// The seconds that the node's reboot took. They are also included in the duration of the maintenance phase.
        package var reboot: Double
        package var verify: Double
        package var `return`: Double
        package var recovery: Double
        package var evictions: Int
        package var spans: [MaintenancePhaseInterval]
    }

    package struct MaintenancePhaseInterval: Hashable, Sendable, Codable {
        package enum MaintenancePhase: String, Hashable, Sendable, Codable, CaseIterable {
            case drain, service, reboot, verify, `return`, recovery
        }

        package var part: MaintenancePhase
        package var from: String
        package var to: String
    }

    /// The statistics of one playbook step over all nodes and runs of the period.
    package struct PlaybookStepStatistics: Hashable, Sendable, Codable {
        package var name: String
        package var count: Int
        package var failed: Int
        package var retries: Int
        package var secondsMean: Double
        package var secondsMedian: Double
        package var secondsLongest: Double
    }
}

extension RunAvailabilityData {
    /// Summarizes this run for a period report.
    ///
    /// - Parameter timelines: the timelines of the nodes that the report covers.
    func summary(
        _ timelines: [NodeTimeline],
        about focus: ReportScope,
        _ owners: PodOwnerResolver
    ) -> AvailabilityReport.Run {
        let moves = events.filter { focus.includes($0.event, owners) }
        let evicted = SingleRunReport.evictions(moves)
        let nodeEvents = events.filter { $0.event.node.map(focus.includes(node:)) ?? false }
        let notices = ReportNoteFromPlaybookStep.all(in: nodeEvents)
        return AvailabilityReport.Run(
            id: run.id,
            purpose: isManualDrain
                ? "drain \(timelines.first?.name ?? "")" : plan.request.purpose.reportText,
            label: plan.request.trialOrRollback == nil ? nil : plan.request.title,
            startedBy: run.startedBy,
            approvals: events.approvals,
            startedAt: run.startedAt.description,
            endedAt: window.endedAt?.description,
            state: window.state,
            reason: window.reason,
            seconds: window.interval.duration.seconds,
            nodes: timelines.count,
            returned: timelines.count { $0.state == .returned || $0.state == .recovered },
            failed: timelines.count { $0.state == .failed },
            skippedNodes: SkippedNodeEntry.all(of: plan, events).filter { focus.includes(node: $0.node) },
            nodesNotReady: nodesNotReady(about: focus),
            nodesUnproven: timelines.unprovenNodes,
            nodesUndone: timelines.undoneNodes,
            evidence: HealthEvidence(events),
            changes: ChangeOnMachines.all(in: nodeEvents),
            notices: notices.isEmpty ? nil : notices,
            evictions: evicted,
            refusals: moves.count { if case .evictionRefused = $0.event { true } else { false } },
            retries: timelines.flatMap(\.stepTimes).reduce(0) { $0 + max(0, $1.report.attempts - 1) },
            secondsWaiting: timeBetweenWaves.seconds,
            nodeMeanTimeOut: ReliabilityMetrics.mean(timelines.filter(\.wasCordoned).map(\.outOfService))?.seconds,
            movesPerPod: window.state == .finished && focus.isEverything
                ? SingleRunReport.movesPerPod(plan, evicted) : nil,
            waves: waves,
            maintenances: timelines.map(\.reportEntry),
            tasks: taskSummaries(about: focus)
        )
    }

    func taskSummaries(about focus: ReportScope) -> [BetweenWavesTaskSummary]? {
        focus.isNode || taskTimelines.isEmpty ? nil : taskTimelines.map(\.summary)
    }

    func nodesNotReady(about focus: ReportScope) -> [NodeNotReadyPeriod]? {
        let periods = NodeNotReadyPeriod.all(in: events, until: window.interval.end)
            .filter { focus.includes(node: $0.node) }
        return periods.isEmpty ? nil : periods
    }

    /// The times at which nodes became NotReady outside their maintenance.
    var notReadyTransitions: [(at: Instant, node: String)] {
        events.compactMap { entry in
            if case .nodeNotReady(let node, _, inMaintenance: false) = entry.event { (entry.at, node) } else { nil }
        }
    }

    private var waves: [AvailabilityReport.Wave] {
        var waves: [AvailabilityReport.Wave] = []
        for entry in events {
            switch entry.event {
            case .waveAdmitted(let number, _) where waves.last?.number != number:
                waves.append(
                    AvailabilityReport.Wave(
                        number: number,
                        from: entry.at.description,
                        to: window.interval.end.description,
                        finished: false
                    )
                )
            case .waveFinished(let number):
                guard let index = waves.lastIndex(where: { $0.number == number }) else { continue }
                waves[index].to = entry.at.description
                waves[index].finished = true
            default: break
            }
        }
        return waves
    }

    /// The total length of the gaps between waves. Time does not count if the run was stopped, or was executing a
    /// `BetweenWavesTask`.
    private var timeBetweenWaves: Duration {
        var since: Instant?
        var sum = Duration.zero
        for entry in events {
            switch entry.event {
            case .waveFinished: since = entry.at
            case .waveAdmitted:
                if let begun = since {
                    let gap = TimeRange(from: begun, to: max(begun, entry.at))
                    sum += entry.at.since(begun) - taskPeriods.compactMap { $0.intersection(gap) }.duration
                }
                since = nil
            // The run is resumed. The time while it was stopped must not count as waiting between waves.
            case .resumed: since = since.map { _ in entry.at }
            default: break
            }
        }
        return sum
    }
}

extension NodeTimeline {
    fileprivate var reportEntry: AvailabilityReport.NodeMaintenance {
        let node = summary
        return AvailabilityReport.NodeMaintenance(
            node: name,
            wave: wave,
            state: state,
            outOfService: node.outOfService,
            drain: node.drain,
            service: node.service,
            reboot: node.reboot,
            verify: node.verify,
            return: node.return,
            recovery: node.recovery,
            evictions: node.evictions,
            spans: spans.map {
                AvailabilityReport.MaintenancePhaseInterval(
                    part: $0.part,
                    from: $0.interval.start.description,
                    to: $0.interval.end.description
                )
            }
        )
    }
}

extension PlanRequest.PlanKind {
    fileprivate var reportText: String {
        switch self {
        case .upgrade(let version): "upgrade to \(version)"
        case .maintenance: "service"
        case .replace(let node, _): "replace \(node)"
        }
    }
}
