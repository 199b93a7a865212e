import Availability
package import ClusterModel
import Foundation
import Planning
package import Rollout

/// What one run did to one node, or to a machine that is no Node, as an auditor asks for it.
package struct NodeEvidence: Hashable, Sendable, Codable {
    package enum Result: String, Hashable, Sendable, Codable {
        case done, notNeeded, failed, skipped, notStarted
        /// The work has begun, and has not reached its end or its last version.
        case unfinished
    }

    package var node: String
    package var run: String
    package var work: LocalizableMessage
    package var playbook: String?
    /// SHA-256 of the plan file, which contains the playbook.
    package var planDigest: String?
    /// From the node's first event to its last one. For a node without events, both are the start of the run.
    package var from: String
    package var to: String
    /// The accounts whose processes have worked on the node.
    package var users: [String]
    /// The approvals that the run had by the node's last event. A later one does not count.
    package var approvals: [RunApproval]
    /// The entry of `maintenance` that has started the run.
    package var schedule: String?
    package var result: Result
    package var reason: LocalizableMessage?
    /// Earlier failures, undos, resets, and the findings that a waiver has accepted. Nil if there are none.
    package var incidents: [LocalizableMessage]?
    /// Nil if the machine was not compared. That does not mean that nothing has changed.
    package var changes: [MachineChange]?
}

extension [TimestampedRunEvent] {
    /// Nil if the run has no approval.
    var approvals: [RunApproval]? {
        let all = flatMap { $0.event.session?.approvals ?? [] }.withoutRepeats
        return all.isEmpty ? nil : all
    }
}

extension AvailabilityHistory {
    /// Returns the evidence by node, and for each node the earliest first.
    package func evidence(in period: ReportPeriod, about focus: ReportScope) -> [NodeEvidence] {
        let window = period.interval
        let all = listedRuns(in: window).flatMap { run in
            NodeWork.all(of: run).filter { node, work in
                focus.includes(node: node)
                    && (onlyRun != nil || work.time.start < window.end && work.time.end >= window.start)
            }.map { NodeEvidence($0.key, $0.value, of: run) }
        }
        return all.sorted { ($0.node, $0.from, $0.run) < ($1.node, $1.from, $1.run) }
    }
}

extension NodeEvidence {
    fileprivate init(_ node: String, _ work: NodeWork, of run: RunAvailabilityData) {
        let waived = run.plan.findings.filter { $0.node == node }.compactMap { finding in
            run.plan.policy.waivers.first { $0.rule == finding.rule && [node, finding.subject].contains($0.subject) }
                .map { NodeWork.incident(waiving: finding.subject ?? finding.rule.rawValue, by: $0.text) }
        }
        let incidents = (waived + work.incidents).withoutRepeats.filter {
            $0 != work.reason.map(NodeWork.incident(ofFailure:))
        }
        self.init(
            node: node,
            run: run.run.id,
            work: run.plan.request.title,
            playbook: run.plan.playbook.map { URL(fileURLWithPath: $0.file).deletingPathExtension().lastPathComponent },
            planDigest: work.session?.plan,
            from: work.time.start.description,
            to: work.time.end.description,
            users: work.users.isEmpty ? [run.run.startedBy] : work.users,
            approvals: work.session?.approvals ?? [],
            schedule: work.session?.conditions?.maintenance,
            result: work.result,
            reason: work.reason,
            incidents: incidents.isEmpty ? nil : incidents,
            changes: work.machine.changes
        )
    }
}
