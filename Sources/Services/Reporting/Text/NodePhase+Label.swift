package import Rollout

extension NodePhase {
    /// As screens show it; the raw value is for programs.
    package var label: String {
        switch self {
        case .pending: "waiting"
        case .admitted: "starting"
        case .draining: "moving pods"
        case .inMaintenance: "in maintenance"
        case .verifying: "being checked"
        case .returning: "returning"
        case .returned: "back in service"
        case .recovered: "done"
        case .failed: "FAILED"
        case .skipped: "skipped"
        }
    }
}
