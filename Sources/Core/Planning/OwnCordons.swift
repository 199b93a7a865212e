package import ClusterModel

/// Lets a plan include a node that the plan's author has cordoned. Normally an existing cordon is a blocking finding.
/// So the plan stores a waiver, which accepts this finding. The waiver's `cordonOwner` is the author.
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

    /// Whether this waiver accepts that the user `owner` has cordoned `node`. A waiver is the acceptance of a blocking
    /// finding.
    package func isForCordon(of node: String, by owner: String?) -> Bool {
        cordonOwner != nil && cordonOwner == owner && subject == node
    }
}

extension MaintenancePolicy {
    /// Returns the waivers for cordons of the plan's author. Such a waiver lets the plan include a node although the
    /// node is already cordoned. A waiver is left out if its node is no longer cordoned by the same user.
    ///
    /// - Parameter cluster: The unmodified cluster. Its node annotations say who set each cordon.
    func ownCordons(in cluster: Cluster) -> [Waiver] {
        waivers.filter { waiver in
            guard let node = cluster.node(waiver.subject), node.unschedulable else { return false }
            return waiver.isForCordon(of: node.name, by: node.cordonOwner)
        }
    }
}

extension Cluster {
    /// Returns a copy of the cluster that marks cordons as maintenance by other users or tools. Cordons of the run
    /// `run` are not marked. See ``markingCordonsAsExternal(except:)``.
    ///
    /// The cordons of the plan's author, given in `ownCordons`, are not marked either. A mark would hide an
    /// `evenkeel.io/hold` annotation or another tool's lock on the same node. These cordons stay ordinary cordons, and
    /// the run does not remove them.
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
