package import ClusterModel

/// One of the sites of an order for many sites.
package struct OrderRecipient: Hashable, Sendable, Codable {
    package var name: String
    package var cluster: String
    /// Each site keeps its own serial numbers, so that an order for one site can stop an order for many.
    package var serial: Int
    /// Counts from 1.
    package var stage: Int

    package init(after report: RemoteSiteReport, stage: Int) {
        (name, cluster, serial, self.stage) = (report.site, report.identity, report.serial + 1, stage)
    }
}

extension WorkOrder {
    /// Makes this an order for many sites.
    package mutating func address(to recipients: [OrderRecipient], at now: Instant) {
        (sites, madeAt, apiVersion) = (recipients, now, Self.versionWithSites)
        // An agent of an earlier release reports its refusal only if this number is new to it.
        (serial, cluster) = (recipients.map(\.serial).max() ?? serial, "")
    }

    package var stageCount: Int { sites?.map(\.stage).max() ?? 1 }

    /// Returns the order with the cluster and the serial number that it has at this site.
    func resolved(at site: String, cluster identity: String) throws(WorkOrderRejectedError) -> WorkOrder {
        guard let sites else { return self }
        guard let recipient = sites.first(where: { $0.name == site }) else {
            throw WorkOrderRejectedError("is for other sites, and does not name \(site)")
        }
        guard recipient.cluster == identity else {
            throw WorkOrderRejectedError("is for another cluster (\(recipient.cluster), and this is \(identity))")
        }
        var order = self
        (order.serial, order.cluster) = (recipient.serial, identity)
        return order
    }
}
