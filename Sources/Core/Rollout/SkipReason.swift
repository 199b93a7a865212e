package import ClusterModel

/// Why a run goes on without a node. The run decides by the code; the text is for people, and may quote a webhook or a machine.
package struct SkipReason: Hashable, Sendable {
    package var code: SkipCode
    package var text: String

    package static let gone = SkipReason(code: .gone, text: "is no longer in the cluster")

    package static let notNeeded = SkipReason(code: .notNeeded, text: "has nothing to be done, as the playbook says")

    package static func alreadyAt(version: Version) -> SkipReason {
        SkipReason(code: .atVersion, text: "is at \(version) already")
    }

    package static func cordoned(by owner: String?) -> SkipReason {
        SkipReason(code: .other, text: "was cordoned by \(owner ?? "somebody else") meanwhile, and is left as it is")
    }

    /// With how many of its steps done.
    ///
    /// - Parameter owner: who has cordoned it since, empty if the cordon has no name; nil if the node is in service.
    static func takenOver(by owner: String?, _ done: Int, of steps: Int) -> SkipReason {
        let who = owner.map { $0.isEmpty ? "somebody else" : $0 }
        let what = who.map { "was given back during its maintenance, and is cordoned by \($0) now" }
        let text =
            "\(what ?? "was given back by somebody during its maintenance"): it is left as it is, with \(done) of "
            + "\(steps.counted("step")) done"
        return SkipReason(code: .other, text: text)
    }

    package static func requested(by who: String) -> SkipReason {
        SkipReason(code: .other, text: "was left out by \(who)")
    }

    package static func cordonDenied(_ message: String) -> SkipReason {
        SkipReason(code: .other, text: "may not be cordoned: \(message)")
    }

    package static func unreachable(_ error: String) -> SkipReason {
        SkipReason(code: .unreachable, text: unreachablePrefix + error)
    }

    fileprivate static let unreachablePrefix = "stays in service, as nothing can be done on it: "

    package static func held(until end: Instant?) -> SkipReason {
        let text =
            "is to stay in service\(end.map { " until \($0)" } ?? ""), by its annotation \(MaintenanceHold.annotation)"
        return SkipReason(code: .other, text: text)
    }
}

/// What a skip means for the rest of the run. The journal stores the raw values.
package enum SkipCode: String, Hashable, Sendable, Codable {
    /// The node is no longer in the cluster.
    case gone
    /// The playbook's `needed` found nothing to do.
    case notNeeded
    /// The node has the target version.
    case atVersion
    /// The node's machine could not be used.
    case unreachable
    /// The node still needs its maintenance.
    case other

    /// For journals of releases that stored no code. Each sentence must match from its first letter, because the end of a
    /// reason can be the text of a webhook.
    package init(legacyReason text: String) {
        let words = text.split(separator: " ")
        if text == SkipReason.gone.text {
            self = .gone
        } else if text == SkipReason.notNeeded.text {
            self = .notNeeded
        } else if words.count == 4, Version(String(words[2])) != nil, text == "is at \(words[2]) already" {
            self = .atVersion
        } else {
            self = text.hasPrefix(SkipReason.unreachablePrefix) ? .unreachable : .other
        }
    }

    /// True if the skipped node needs no maintenance, so `resume` does not try it again.
    package var leavesNothingToDo: Bool { [.gone, .notNeeded, .atVersion].contains(self) }
}

extension RunEvent {
    package static func skipped(node: String, because reason: SkipReason) -> RunEvent {
        .skipped(node: node, reason: reason.text, code: reason.code)
    }
}
