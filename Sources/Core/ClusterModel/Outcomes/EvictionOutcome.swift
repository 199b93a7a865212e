package enum EvictionOutcome: Hashable, Sendable, Codable {
    /// HTTP 201: the eviction was accepted, but the pod still runs.
    case admitted
    /// The pod to evict no longer exists: the server answered HTTP 404, or another pod now has the same name.
    case gone
    /// HTTP 429 with a DisruptionBudget cause: the PDB allows no more disruptions for now.
    case blockedByBudget(message: String)
    /// HTTP 429 because the disruption controller has not yet processed the PDB.
    case budgetNotProcessed(retryAfter: Duration)
    /// HTTP 429 from an overloaded API server. This says nothing about the pod.
    case overloaded(retryAfter: Duration)
    /// An admission webhook or policy denied the eviction, with any status code. For example, a Kubernetes operator
    /// might deny the eviction because it moves the pod itself.
    case denied(message: String)
    /// HTTP 500 for a pod that two PDBs select. Retrying does not help.
    case impossible(message: String)
    /// The pod's namespace is being deleted, and the pod with it.
    case namespaceTerminating

    private enum CodingKeys: String, CodingKey {
        case admitted, gone
        case blockedByBudget = "budgetSpent"
        case budgetNotProcessed = "budgetNotCounted"
        case overloaded, denied, impossible, namespaceTerminating
    }
}
