package import ClusterModel

/// One site of an order, with everything in the order that concerns only this site.
package struct OrderRecipient: Hashable, Sendable, Codable {
    package var name: String
    package var cluster: String
    /// Each site keeps its own serial numbers.
    package var serial: Int
    /// Counts from 1.
    package var stage = 1
    /// The waivers of this site, in the syntax of `--waive`.
    package var waivers: [String]?
    /// The digest of the order that this one stops, resumes or changes.
    package var targetOrder: String?
    /// The ID of the run that this order stops, resumes or changes. Set only if it names no order.
    package var targetRun: String?

    package init(name: String, cluster: String, serial: Int) {
        (self.name, self.cluster, self.serial) = (name, cluster, serial)
    }
}

extension WorkOrder {
    /// - Parameter asGroup: see ``isForGroup``.
    package mutating func address(to recipients: [OrderRecipient], asGroup: Bool, at now: Instant) {
        (sites, madeAt, isForGroup) = (recipients, now, asGroup ? true : nil)
        serial = recipients.map(\.serial).max() ?? serial
        cluster = recipients.count == 1 ? recipients[0].cluster : ""
        if recipients.count > 1 { requireLatestVersion() }
    }

    /// True for a stop that was made from the folder of all sites, and names no order.
    package var isStopOfAllSites: Bool { action.isStopOrder && isForGroup == true && sites?.first?.targetOrder == nil }

    package var stageCount: Int { stages ?? sites?.map(\.stage).max() ?? 1 }

    /// The site of an order that `resolved(at:cluster:)` has returned.
    package var recipient: OrderRecipient? { sites?.first }

    /// Returns the part of the order that this site sees.
    package func resolved(at site: String, cluster identity: String) throws(WorkOrderRejectedError) -> WorkOrder {
        if sites == nil, sealedSites == nil { return self }
        guard let recipient = sites?.first(where: { $0.name == site }) ?? sealedSites?.open(site, cluster: identity)
        else { throw WorkOrderRejectedError("the order is addressed to other sites, not to \(site)") }
        guard recipient.cluster == identity else {
            throw WorkOrderRejectedError(
                "the order is for cluster \(recipient.cluster), but this cluster is \(identity)"
            )
        }
        return part(of: recipient)
    }

    /// Returns the order as an order for only this site.
    package func part(of recipient: OrderRecipient) -> WorkOrder {
        var (order, own) = (self, recipient)
        // An order of `evenkeel/v3` shows its group only by its empty `cluster`.
        if cluster.isEmpty { order.isForGroup = true }
        order.staged?.waivers += own.waivers ?? []
        own.waivers = nil
        (order.sites, order.sealedSites, order.stages) = ([own], nil, stageCount)
        (order.serial, order.cluster) = (own.serial, own.cluster)
        return order
    }
}
