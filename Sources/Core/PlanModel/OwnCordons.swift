package import ClusterModel

/// An existing cordon normally keeps a node out of a plan. These waivers make an exception if the plan's author set the
/// cordon.
extension Waiver {
    static let ownCordonReason = " has cordoned it, and makes this plan"

    package static func ownCordon(of node: String, by owner: String, expires: Instant) -> Waiver {
        Waiver(
            rule: .externalCordon,
            subject: node,
            reason: owner + ownCordonReason,
            expires: expires,
            cordonOwner: owner
        )
    }

    /// True if this waiver accepts the cordon that the user `owner` has set on `node`.
    package func isForCordon(of node: String, by owner: String?) -> Bool {
        cordonOwner != nil && cordonOwner == owner && subject == node
    }
}

extension MaintenancePolicy {
    /// The waivers that a user has given, without those that Evenkeel adds for the user's own cordons.
    package var givenWaivers: [Waiver] { waivers.filter { $0.cordonOwner == nil } }

    /// The plan's author may have cordoned nodes before planning. Each such cordon has a `Waiver`, which accepts it.
    /// Returns these waivers for the cordons that still exist.
    ///
    /// - Parameter cluster: The unmodified cluster. Its annotations say who set each cordon.
    package func ownCordons(in cluster: Cluster) -> [Waiver] {
        waivers.filter { waiver in
            guard let node = cluster.node(waiver.subject), node.unschedulable else { return false }
            return waiver.isForCordon(of: node.name, by: node.cordonOwner)
        }
    }
}

extension Cluster {
    /// Marks the cordons of other runs and users as `externalMaintenance`, except `ownCordons`. The plan's author set
    /// those cordons. A mark on them would hide an `evenkeel.io/hold` annotation or another tool's lock.
    package func markingCordonsAsExternal(except run: String?, accepting ownCordons: [Waiver]) -> Cluster {
        var cluster = self
        for waiver in ownCordons where waiver.cordonOwner != run {
            guard var node = node(waiver.subject) else { continue }
            node.cordonOwner = nil
            cluster.apply(.node(node))
        }
        return cluster.markingCordonsAsExternal(except: run)
    }
}
