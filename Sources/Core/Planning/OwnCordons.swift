package import ClusterModel

/// Support for planning a node that the plan's author has already cordoned. Normally an existing cordon blocks the
/// node. The plan therefore stores a waiver (an accepted finding) whose `cordonOwner` names the author.
extension Waiver {
    private static let ownCordonReason = " has cordoned it, and makes this plan"

    package static func ownCordon(of node: String, by owner: String, expires: Instant) -> Waiver {
        Waiver(
            rule: .externalCordon,
            subject: node,
            reason: owner + ownCordonReason,
            expires: expires,
            cordonOwner: owner
        )
    }

    /// Extracts who cordoned the node from the `reason` text of a waiver. Earlier Evenkeel releases stored that name
    /// only in the text.
    static func cordonOwner(of rule: Finding.Rule, inReason reason: String) -> String? {
        guard rule == .externalCordon, reason.hasSuffix(ownCordonReason) else { return nil }
        return String(reason.dropLast(ownCordonReason.count))
    }

    /// Whether this waiver (a finding that the user has accepted) is for the cordon that `owner` has set on `node`.
    package func isForCordon(of node: String, by owner: String?) -> Bool {
        cordonOwner != nil && cordonOwner == owner && subject == node
    }
}

extension MaintenancePolicy {
    /// The waivers (accepted findings) for nodes that the plan's author had cordoned before planning. Includes only
    /// nodes that are still cordoned by the same user.
    ///
    /// - Parameter cluster: The cluster as it was read, with the annotations that say who set each cordon.
    func ownCordons(in cluster: Cluster) -> [Waiver] {
        waivers.filter { waiver in
            guard let node = cluster.node(waiver.subject), node.unschedulable else { return false }
            return waiver.isForCordon(of: node.name, by: node.cordonOwner)
        }
    }
}

extension Cluster {
    /// Returns a copy of the cluster in which cordons that `run` has not set are marked as maintenance by others. See
    /// ``markingCordonsAsExternal(except:)``.
    ///
    /// The cordons in `ownCordons`, which the plan's author has set, are not marked. They stay plain cordons, and the
    /// run does not remove them. Marking them would hide an `evenkeel.io/hold` annotation or another tool's lock on the
    /// same node.
    func markingCordonsAsExternal(except run: String?, accepting ownCordons: [Waiver]) -> Cluster {
        var cluster = self
        for waiver in ownCordons where waiver.cordonOwner != run {
            guard var node = node(waiver.subject) else { continue }
            node.cordonOwner = nil
            cluster.apply(.node(node))
        }
        return cluster.markingCordonsAsExternal(except: run)
    }
}
