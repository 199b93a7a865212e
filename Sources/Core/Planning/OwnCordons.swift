package import ClusterModel

/// A node that the author of a plan has cordoned takes part in that plan. The permission is a waiver with a `cordonOwner`.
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

    /// The owner in a waiver that an earlier release has saved. Those releases wrote it only into the reason.
    static func cordonOwner(of rule: Finding.Rule, inReason reason: String) -> String? {
        guard rule == .externalCordon, reason.hasSuffix(ownCordonReason) else { return nil }
        return String(reason.dropLast(ownCordonReason.count))
    }

    /// Whether this waiver was made for the cordon that `owner` has on `node`.
    package func isForCordon(of node: String, by owner: String?) -> Bool {
        cordonOwner != nil && cordonOwner == owner && subject == node
    }
}

extension MaintenancePolicy {
    /// The waivers for own cordons that are still on their nodes, with the same owner.
    ///
    /// - Parameter cluster: as it was read, with the owners of its cordons.
    func ownCordons(in cluster: Cluster) -> [Waiver] {
        waivers.filter { waiver in
            guard let node = cluster.node(waiver.subject), node.unschedulable else { return false }
            return waiver.isForCordon(of: node.name, by: node.cordonOwner)
        }
    }
}

extension Cluster {
    /// As ``namingCordons(except:)``, but an accepted cordon does not become foreign work, which would hide a hold or a lock on
    /// the same node. It stays a cordon that the run does not remove.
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
