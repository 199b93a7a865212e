import ClusterModel
import Planning
import Reporting

extension MeasuredDurations {
    /// What the time of a plan was estimated from.
    var assumptions: String {
        let steps = estimates()
        let source =
            switch services {
            case 0: ""
            case 1..<Self.enough: "; earlier runs measured \(services.counted("node")), and \(Self.enough) are needed"
            default: "; measured on \(services) nodes in earlier runs"
            }
        return
            "Time: \(steps.round.text) for each round of evictions, \(steps.service.text) for the playbook on a node, "
            + "\(steps.recovery.text) until the workloads have recovered after a wave\(source)."
    }
}
