/// Why a run on a cluster cannot compare everything that worked before a maintenance.
package enum ComparisonGap: Hashable, Sendable {
    /// The present user may not create the probe pod. Another user might start the run.
    case noRightToCreateProbePod
    /// The present user may not use `pods/log` or `pods/portforward` of the probe pod.
    case noRightToAskKubelet
    /// A policy or a quota refuses the probe pod, or its namespace is missing.
    case probePodRefused(reason: String)
    /// The orchestrator has no probe pod, so only the connections of the machines are compared.
    case noProbePod
    /// No connections are compared on this orchestrator.
    case noConnections
}
