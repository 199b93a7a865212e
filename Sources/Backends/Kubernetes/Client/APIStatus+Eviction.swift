import BackendAPI

extension APIStatus {
    /// What a refused eviction means.
    enum EvictionErrorKind: Hashable {
        case outcome(EvictionOutcome)
        /// The pod may be another one by now, or only have changed: it must be looked at.
        case podChanged
        /// Nothing particular to evictions.
        case other
    }

    /// Three answers share the code 429: only the one whose cause is the budget, and that names no time to wait, says
    /// that the budget is spent.
    var evictionErrorKind: EvictionErrorKind {
        if isDenial || isWebhookFailure { return .outcome(.denied(message: message)) }
        switch code {
        case 404 where objectKind == "pods" || objectKind == "namespaces": return .outcome(.gone)
        case 409: return .podChanged
        case 403 where causes.contains { $0.reason == "NamespaceTerminating" }: return .outcome(.namespaceTerminating)
        // Not a missing right: the controller has to catch up with the budget (kubernetes, checkAndDecrement in eviction.go).
        case 403 where objectKind == "poddisruptionbudget": return .outcome(.budgetSpent(message: message))
        case 429:
            guard let cause = causes.first(where: { $0.reason == "DisruptionBudget" }) else {
                return .outcome(.overloaded(retryAfter: retryAfter ?? .seconds(1)))
            }
            if let retryAfter { return .outcome(.budgetNotCounted(retryAfter: retryAfter)) }
            return .outcome(.budgetSpent(message: cause.message))
        // More than one budget is the one internal error of an eviction that comes without a reason.
        case 500 where isStatus && reason.isEmpty: return .outcome(.impossible(message: message))
        default: return .other
        }
    }
}
