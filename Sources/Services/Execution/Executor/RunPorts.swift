import BackendAPI
import NodeAPI
import Rollout

/// Everything outside its process that a run talks to.
struct RunPorts: Sendable {
    let control: any ClusterMaintenanceAPI
    let shell: any NodeShell
    let journal: any RunJournal
    let validator: any WaveValidator
    let checks: RunChecks
    let store: (any RunStateStore)?
    let nodeReplacement: (any NodeReplacementAPI)?
    let deadNodes: (any DeadNodeCleanupOperations)?
    let report: @Sendable (RunProgressUpdate) -> Void
}
