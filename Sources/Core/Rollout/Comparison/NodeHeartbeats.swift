import ClusterModel

/// The last heartbeat of each kubelet at the end of a step. Only a newer one tells how the node is after that step.
struct NodeHeartbeats: Sendable {
    /// Read when the node's last step or undo script ended.
    private(set) var atStepEnd: [String: Instant] = [:]
    /// Read right after the node's reboot.
    private(set) var atReboot: [String: Instant] = [:]

    mutating func record(_ heartbeat: Instant?, of node: String, after report: PlaybookStepResult) {
        atStepEnd[node] = heartbeat
        if report.bootID != nil { atReboot[node] = heartbeat }
    }
}
