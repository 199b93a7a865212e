package import ClusterModel
import PlanModel
import Planning
import Reporting

extension PastRunDurations {
    /// A sentence for the user. It lists the durations that Evenkeel has assumed for the plan's time estimate.
    package var assumptions: LocalizableMessage {
        let steps = estimates()
        let source: LocalizableMessage =
            switch maintenanceCount {
            case 0: ""
            case 1..<Self.minSamples:
                """
                . These are defaults, because earlier runs cover only \(maintenanceCount, "node") and measured times \
                require at least \(Self.minSamples)
                """
            default: "; measured on \(maintenanceCount) nodes in earlier runs"
            }
        return
            "Estimated times: \(steps.round.text) per round of evictions, \(steps.maintenance.text) per node for the "
            + "playbook, and \(steps.recovery.text) for workloads to recover after a wave\(source)."
    }
}

extension EstimatedDurationRange {
    /// The range of the estimated duration as text, such as `2 min to 10 min`.
    package var text: String {
        let (shortest, longest) = (DurationFormatter.text(.seconds(low)), DurationFormatter.text(.seconds(high)))
        return shortest == longest ? shortest : "\(shortest) to \(longest)"
    }
}
