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

    /// True if this waiver (an accepted finding) is for the cordon of `node` by the user `owner`.
    package func isForCordon(of node: String, by owner: String?) -> Bool {
        cordonOwner != nil && cordonOwner == owner && subject == node
    }
}

extension MaintenancePolicy {
    /// The plan accepts its author's own cordons through waivers. Returns the waivers whose cordons still exist.
    ///
    /// - Parameter cluster: The unmodified cluster. Its annotations say who set each cordon.
    func ownCordons(in cluster: Cluster) -> [Waiver] {
        waivers.filter { waiver in
            guard let node = cluster.node(waiver.subject), node.unschedulable else { return false }
            return waiver.isForCordon(of: node.name, by: node.cordonOwner)
        }
    }
}

extension Cluster {
    /// Like ``markingCordonsAsExternal(except:)``, but leaves the plan author's own cordons unmarked. A mark would hide
    /// the node's `evenkeel.io/hold` annotation or another tool's lock.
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
