import ClusterModel
import PlanModel

/// The reason why a node is not fit for service after its steps, or after their undo.
enum UncordonBlocker {
    case gone
    case notReady(message: String?)
    /// The node's status is still the one from before the reboot.
    case noReportSinceReboot
    /// The node is Ready, but DaemonSet pods, devices or volume drivers are missing.
    case missingComponent(LocalizableMessage)
    /// The kubelet has the target version, but the node's API server does not.
    case outdatedAPIServer(Version)
    case oldKubelet(Version?, wanted: Version)
    /// The probe pod, which tests that the node can start pods, has not started. `reason` is nil until the pod's status
    /// was first read.
    case probePodNotStarted(reason: LocalizableMessage?)
    /// The probe pod has started, and lacks a connection that it had before the maintenance.
    case lostConnection(LocalizableMessage)
    case connectionsNotTried(LocalizableMessage)
    /// The Ready condition might be older than the last playbook step, and no test pod can start. So the run waits long
    /// enough for a broken node to turn NotReady.
    case staleReady(until: Instant)
    /// The machine has not passed the comparison with its earlier state.
    case machineNotCompared
    case servicesNotAsked
    /// One of the user's probes has not worked since the last step.
    case serviceFails(LocalizableMessage, until: Instant)

    /// Describes why the node cannot be uncordoned.
    ///
    /// - Parameter limit: the timeout after which the run gave up; nil while the run still waits.
    func text(after limit: Duration? = nil) -> LocalizableMessage {
        let time = limit.map { DurationFormatter.text($0) }
        switch self {
        case .gone: return "the node is no longer in the cluster"
        case .notReady(let message):
            let text: LocalizableMessage =
                time.map { "the node is still not Ready \($0) after maintenance" } ?? "not Ready yet"
            return text.with(detail: message)
        case .probePodNotStarted(let reason):
            let text: LocalizableMessage =
                time.map { "no pod has started on the node in the \($0) since maintenance ended" }
                ?? "no pod has started on the node yet"
            return text.with(detail: reason)
        case .lostConnection(let reason): return reason
        case .connectionsNotTried(let reason): return reason
        case .staleReady: return "monitoring the node's readiness after the last playbook step"
        case .machineNotCompared: return "comparing the machine with its state before maintenance"
        case .servicesNotAsked: return "checking the probes and the load balancer"
        case .serviceFails(let reason, _): return reason
        case .noReportSinceReboot:
            return time.map { "the kubelet has not reported its status since the reboot \($0) ago" }
                ?? "the kubelet has not reported its status since the reboot"
        case .missingComponent(let missing):
            return time.map { "the node is Ready, but still not operational \($0) after maintenance (\(missing))" }
                ?? "the node is Ready, but not operational yet (\(missing))"
        case .outdatedAPIServer(let wanted):
            return "the node's kubelet is at \(wanted), but its API server still runs an older version"
        case .oldKubelet(let version, let wanted):
            return "the kubelet still reports version \(version?.description ?? "unknown") instead of \(wanted)"
        }
    }
}
