package import ClusterModel

/// Tells what follows from each action on a node that is powered off, or leaves for good.
package enum RemovalVerdict {
    package enum Answer<Value: Sendable>: Sendable {
        case done(Value)
        /// The backend lacks this operation.
        case unsupported
        case failed(String)
    }

    /// - Parameter answer: has the removed pods, or nil if the run has cancelled the removal.
    package static func events(afterEvacuationOf node: String, _ answer: Answer<[Pod]?>) -> [RunEvent] {
        let unsupported: LocalizableMessage =
            """
            the machine is powered off, and Evenkeel cannot force-delete its pods on this orchestrator; remove them \
            manually
            """
        return events(after: answer, on: node, in: .draining, ifUnsupported: unsupported) { pods in
            pods.map { $0.map { .podGone(node: node, pod: $0.id, uid: $0.uid) } + [.evacuated(node: node)] } ?? []
        }
    }

    /// - Parameter answer: has the entries that the replacement has gained.
    package static func events(
        afterCopyOf node: String,
        to replacement: String,
        _ answer: Answer<[String]>
    ) -> [RunEvent] {
        events(after: answer, on: node, in: .admitted, ifUnsupported: notReplaceable) {
            [.metadataCopied(node: node, replacementNode: replacement, added: $0)]
        }
    }

    /// - Parameter answer: has false if the Node object has lost the run's cordon, and is therefore still there.
    package static func events(afterDeletionOf node: String, _ answer: Answer<Bool>) -> [RunEvent] {
        let reason: LocalizableMessage =
            "someone removed or took over this run's cordon, so Evenkeel could not safely delete the old Node object"
        return events(after: answer, on: node, in: .returning, ifUnsupported: notReplaceable) { isDeleted in
            [isDeleted ? .deleted(node: node) : .nodeFailed(node: node, phase: .returning, reason: reason)]
        }
    }

    private static let notReplaceable: LocalizableMessage = "node replacement is not supported for this type of cluster"

    private static func events<Value>(
        after answer: Answer<Value>,
        on node: String,
        in phase: NodePhase,
        ifUnsupported unsupported: LocalizableMessage,
        ifDone: (Value) -> [RunEvent]
    ) -> [RunEvent] {
        switch answer {
        case .done(let value): ifDone(value)
        case .unsupported: [.nodeFailed(node: node, phase: phase, reason: unsupported)]
        case .failed(let reason): [.nodeFailed(node: node, phase: phase, reason: LocalizableMessage(reason))]
        }
    }
}
