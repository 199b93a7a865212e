package import ClusterModel

/// Lets a plan include a node that the plan's author has cordoned. An existing cordon normally blocks a node, so the
/// plan stores a `Waiver` that accepts it.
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

    /// Whether this waiver accepts the cordon that the user `owner` has set on `node`.
    package func isForCordon(of node: String, by owner: String?) -> Bool {
        cordonOwner != nil && cordonOwner == owner && subject == node
    }
}

extension MaintenancePolicy {
    /// Returns the waivers that accept cordons set by the plan's author, if those cordons still exist.
    ///
    /// - Parameter cluster: The unmodified cluster, whose annotations say who set each cordon.
    func ownCordons(in cluster: Cluster) -> [Waiver] {
        waivers.filter { waiver in
            guard let node = cluster.node(waiver.subject), node.unschedulable else { return false }
            return waiver.isForCordon(of: node.name, by: node.cordonOwner)
        }
    }
}

extension Cluster {
    /// Like ``markingCordonsAsExternal(except:)``, but also skips the cordons of the plan's author. Marking those would
    /// hide an `evenkeel.io/hold` annotation or another tool's lock on the same node.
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
