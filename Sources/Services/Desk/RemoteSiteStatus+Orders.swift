import ClusterModel
import Orders
import Reporting

/// Adds staged orders and objectives to a site's status.
extension RemoteSiteStatus {
    var presentOrder: StagedOrderProgress? { stagedOrders?.last }

    mutating func addPresentOrder() {
        guard let order = presentOrder else { return }
        let lines = (order.reasons.isEmpty ? [order.stateText] : order.reasons).filter { !problems.contains($0) }
            .map { "\(order.title): \($0)" as LocalizableMessage }
        if order.needsPerson { problems += lines }
        if order.state == .ready { waiting += lines }
        if order.state == .cancelled { notes += lines }
    }

    /// The objectives in the present month. A report without facts has only the last 30 days.
    var objectives: [SiteFacts.Objective] {
        facts?.objectives
            ?? (availability?.objectives ?? []).map {
                SiteFacts.Objective(target: $0.target, availability: $0.availability, met: $0.isMet)
            }
    }

    mutating func addObjectives() {
        let recent = (availability?.objectives ?? []).filter { $0.isMet == false }.map {
            ($0.availability, $0.target)
        }
        let missed = objectives.filter { $0.met == false }.map { ($0.availability, $0.target) }
        for (availability, target) in missed.isEmpty ? recent : missed {
            let (actual, target) = (ReportNumberFormatter.percent(availability), ReportNumberFormatter.percent(target))
            problems.append("workload availability was \(actual), below the SLO of \(target)")
        }
        let unknown = objectives.filter { $0.met == nil }
        if facts == nil, !unknown.isEmpty {
            problems.append(
                """
                one of the site's SLOs has no availability data; upgrade the agent to a version that records it, or \
                run `evenkeel watch` at the site to record it
                """
            )
        } else if facts?.isMeasuring == false, !objectives.isEmpty {
            problems.append("SLOs are not being measured; run the agent as a service, without --once")
        } else if unknown.contains(where: { !$0.hasData }) {
            problems.append("an SLO has no data; check that the workloads it covers exist")
        } else if !unknown.isEmpty {
            waiting.append("not enough data yet to evaluate this month's SLOs")
        }
    }
}
