package import ClusterModel

/// The reason why a run skips a node, as a code and a text. The run's logic uses only the code. The text is for users,
/// and might quote a message from a webhook or from the node.
package struct NodeSkipReason: Hashable, Sendable {
    package var code: SkipReasonCode
    package var text: LocalizableMessage

    package static let gone = NodeSkipReason(code: .gone, text: "is no longer in the cluster")

    package static let notNeeded = NodeSkipReason(
        code: .notNeeded,
        text: "has nothing to be done, as the playbook says"
    )

    package static func alreadyAt(version: Version) -> NodeSkipReason {
        NodeSkipReason(code: .atVersion, text: "is at \(version) already")
    }

    package static func name(ofOwner owner: String?) -> LocalizableMessage { owner.map { "\($0)" } ?? "someone else" }

    package static func cordoned(by owner: String?) -> NodeSkipReason {
        NodeSkipReason(
            code: .other,
            text: """
                was cordoned by \(NodeSkipReason.name(ofOwner: owner)) after the plan was created, so Evenkeel left \
                it unchanged
                """
        )
    }

    /// The reason for skipping a node that a user or another tool uncordoned during its maintenance.
    ///
    /// - Parameter owner: Who cordoned the node again. Empty if unknown, and nil if the node is still uncordoned.
    static func uncordonedExternally(
        newCordonOwner owner: String?,
        completedSteps: Int,
        of steps: Int
    ) -> NodeSkipReason {
        let who = owner.map { name(ofOwner: $0.isEmpty ? nil : $0) }
        let what: LocalizableMessage? = who.map {
            "the node was uncordoned during maintenance and then cordoned by \($0)"
        }
        let text: LocalizableMessage =
            "\(what ?? "the node was uncordoned by someone during maintenance"), so Evenkeel left it as is after "
            + "\(completedSteps) of \(steps, "step")"
        return NodeSkipReason(code: .other, text: text)
    }

    package static func requested(by who: String) -> NodeSkipReason {
        NodeSkipReason(code: .other, text: "was skipped by \(who)")
    }

    /// - Parameter steps: nil if the node does not stay cordoned.
    static func byUser(_ user: String, leftCordonedAfter steps: (done: Int, total: Int)?) -> NodeSkipReason {
        let state: LocalizableMessage? = steps.map { "left cordoned, with \($0.done) of \($0.total, "step") done" }
        return NodeSkipReason(code: .byUser, text: "requested by \(user); \(state ?? "not cordoned")")
    }

    static func goneAfterSkip(by user: String) -> NodeSkipReason {
        let state: LocalizableMessage = "the node is no longer in the cluster"
        return NodeSkipReason(code: .byUser, text: "requested by \(user); \(state)")
    }

    package static func cordonDenied(_ message: String) -> NodeSkipReason {
        NodeSkipReason(code: .other, text: "cordon was denied: \(message)")
    }

    package static func unreachable(_ error: String) -> NodeSkipReason {
        NodeSkipReason(code: .unreachable, text: "stays in service, as nothing can be done on it: \(error)")
    }

    package static func held(until end: Instant?) -> NodeSkipReason {
        let key = KeepNodeInServiceAnnotation.annotation
        let text: LocalizableMessage =
            end.map { "must stay in service until \($0), per its annotation \(key)" }
            ?? "must stay in service, per its annotation \(key)"
        return NodeSkipReason(code: .other, text: text)
    }
}

/// The machine-readable reason for a skip. The journal stores the raw values.
package enum SkipReasonCode: String, Hashable, Sendable, Codable {
    /// The node is no longer in the cluster.
    case gone
    /// The playbook's `needed` script found nothing to do.
    case notNeeded
    /// The node has the target version.
    case atVersion
    /// Evenkeel could not connect to the node, or could not work on it.
    case unreachable
    /// The node has the last healthy pod of a workload, and the other nodes might not get that pod's image.
    case imageUnavailable
    /// A user has skipped the node for the rest of the run. The run's cordon stays, if the node still has it.
    case byUser
    /// The node was skipped for any other reason, and still needs its maintenance.
    case other

    /// True if the skipped node needs no maintenance.
    package var leavesNothingToDo: Bool { [.gone, .notNeeded, .atVersion].contains(self) }

    /// True if a resumed run does not try the node again.
    package var isPermanent: Bool { leavesNothingToDo || self == .byUser }
}

extension RunEvent {
    package static func skipped(node: String, because reason: NodeSkipReason) -> RunEvent {
        .skipped(node: node, reason: reason.text, code: reason.code)
    }
}
