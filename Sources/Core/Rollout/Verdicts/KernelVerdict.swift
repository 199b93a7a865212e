import ClusterModel

/// Tells what follows from the work on the kernel of a node in service.
package enum KernelVerdict {
    /// A failure costs only time: the node's first step does the work again, after the drain.
    ///
    /// - Parameters:
    ///   - report: nil if the old kernel could not be made the default.
    ///   - problem: what the checks have found in the new kernel.
    package static func events(afterAheadOn node: String, _ report: PlaybookStepResult?, problem: String?) -> [RunEvent]
    {
        let failure = report?.outcome == .failed ? report?.cause : problem.map { LocalizableMessage($0) }
        let isInstalled = report?.output.contains("evenkeel-installed-ahead") == true
        return [
            .aheadAdvanced(
                node: node,
                step: failure.map { .failed(reason: $0) } ?? (isInstalled ? .installed : .notPossible)
            )
        ]
    }

    package static func events(after interruption: StepVerdict.Interruption, ofAheadOn node: String) -> [RunEvent] {
        switch interruption {
        case .unknownWork, .skipped: [.aheadAdvanced(node: node, step: .notPossible)]
        case .fencedOut(let error), .error(let error): [.aheadAdvanced(node: node, step: .failed(reason: "\(error)"))]
        }
    }

    package static func events(afterChangeOfDefaultOn node: String, error: (any Error)?) -> [RunEvent] {
        guard let error else { return [.kexecAdvanced(node: node, step: .defaultChanged)] }
        return [
            .nodeFailed(
                node: node,
                phase: .returned,
                reason: "the command to make the new kernel the boot default failed (\(error))"
            )
        ]
    }
}
