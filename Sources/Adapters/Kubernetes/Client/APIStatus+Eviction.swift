import BackendAPI
import ClusterModel

extension APIStatus {
    /// The meaning of an error response to an eviction request.
    enum EvictionErrorKind: Hashable {
        case outcome(EvictionOutcome)
        /// The pod has changed or was replaced by a pod of the same name. The caller must read it again.
        case podChanged
        /// An error that is not specific to evictions.
        case other
    }

    /// Classifies an error response to an eviction.
    ///
    /// Status 429 has three meanings:
    /// - No `DisruptionBudget` cause: the server is overloaded.
    /// - That cause with a retry delay: the PDB's status is outdated.
    /// - That cause without a delay: the PDB allows no disruption.
    var evictionErrorKind: EvictionErrorKind {
        if isDenial || isWebhookFailure { return .outcome(.denied(message: message)) }
        switch code {
        case 404 where objectKind == "pods" || objectKind == "namespaces": return .outcome(.gone)
        case 409: return .podChanged
        case 403 where causes.contains { $0.reason == "NamespaceTerminating" }: return .outcome(.namespaceTerminating)
        // This 403 is not about permissions: the disruption controller has not updated the PDB yet (Kubernetes,
        // `checkAndDecrement` in eviction.go).
        case 403 where objectKind == "poddisruptionbudget": return .outcome(.blockedByBudget(message: message))
        case 429:
            guard let cause = causes.first(where: { $0.reason == "DisruptionBudget" }) else {
                return .outcome(.overloaded(retryAfter: retryAfter ?? .seconds(1)))
            }
            if let retryAfter { return .outcome(.budgetNotProcessed(retryAfter: retryAfter)) }
            return .outcome(.blockedByBudget(message: cause.message))
        // A 500 with an empty `reason` always means that several PDBs select the pod.
        case 500 where isStatus && reason.isEmpty: return .outcome(.impossible(message: message))
        default: return .other
        }
    }
}
