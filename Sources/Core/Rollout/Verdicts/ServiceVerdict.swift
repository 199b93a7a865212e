package import ClusterModel

/// One round of the user's probes and of the questions to the load balancer.
package struct ServiceRound: Sendable {
    package var answers: [ServiceObservation: ServiceObservation.Answer] = [:]
    /// For each kind that could not be asked at all: why.
    package var errors: [ServiceObservation.Kind: LocalizableMessage] = [:]

    package init() {}

    package var hasPassed: Bool { errors.isEmpty && answers.values.allSatisfy { $0 == .works } }
}

/// Tells which services belong in the baseline, and what a later round says about them.
package enum ServiceVerdict {
    /// Returns the observations that have worked in either round.
    package static func baseline(
        after first: ServiceRound,
        _ second: ServiceRound?
    ) -> (working: Set<ServiceObservation>, gaps: [CheckGap]) {
        let answers = first.answers.merging(second?.answers ?? [:]) { $0 == .works ? $0 : $1 }
        let errors = first.errors.filter { second == nil || second?.errors[$0.key] != nil }
        let failing = answers.filter { $0.value != .works }.map(\.key.name).sorted()
        let broken: LocalizableMessage =
            "the check of \(LocalizableMessage.list(failing)) was already failing before maintenance, so it is ignored"
        let reason = errors.values.min() ?? (failing.isEmpty ? nil : broken)
        return (
            Set(answers.filter { $0.value == .works }.keys), reason.map { [CheckGap(.services, because: $0)] } ?? []
        )
    }

    /// A service of the baseline that could not be asked has no data. One without an answer is not configured any more.
    package static func answers(
        of round: ServiceRound,
        in run: RunView
    ) -> (answers: [ServiceObservation: ServiceObservation.Answer], gaps: [CheckGap]) {
        let required = run.recorded.baseline?.services ?? []
        var answers = round.answers
        for observation in required {
            if let error = round.errors[observation.kind] { answers[observation] = .noData(error) }
        }
        let removed = required.filter { answers[$0] == nil }.map(\.name)
        let reason: LocalizableMessage = "the config no longer includes \(LocalizableMessage.list(removed))"
        return (answers, removed.isEmpty ? [] : [CheckGap(.services, because: reason)])
    }
}
