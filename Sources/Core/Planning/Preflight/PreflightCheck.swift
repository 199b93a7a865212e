import ClusterModel
import PlanModel

/// Checks one thing about a plan, and changes nothing.
///
/// A check gets all its inputs as properties, including the results of earlier checks. Nodes and pods are indexes
/// into ``PreflightContext/indexed``. To add a check, write a type in `Checks/` and list it in ``PreflightRunner``.
protocol PreflightCheck {
    var context: PreflightContext { get }

    func run() -> PreflightCheckResult
}

extension PreflightCheck {
    var cluster: Cluster { context.cluster }
    var wording: PlatformSpecificTerminology { context.wording }

    func nodeName(_ node: Int) -> String { context.nodeName(node) }
}
