package import ClusterModel
package import Rollout

/// Finds out on a machine whether its pods can stay during its steps. An error is an obstacle too.
package protocol InPlaceInspector: Sendable {
    /// Looks for users of the files that the playbook's `inPlace` script names.
    func obstacle(of job: NodePlaybookSteps) async -> InPlaceObstacle?

    /// Records what pods rely on, and keeps a connection open from this pod to the API server.
    func startWitness(of job: NodePlaybookSteps, podUID: String, api: TCPEndpoint) async -> InPlaceObstacle?

    /// Returns what the steps have done since the witness started.
    func endWitness(of job: NodePlaybookSteps) async -> InPlaceObstacle?
}
