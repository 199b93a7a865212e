package import ClusterModel
import Orders

/// What the desk knows about an order without stages at one site.
package struct OrderReceipt {
    package enum State {
        /// The order is in the site's folder, and the site has not reported on it.
        case written
        case confirmed
        case refused(LocalizableMessage)
        /// The site's last report shows that it would refuse the order.
        case wouldBeRefused(LocalizableMessage)
    }

    package let site: String
    package let state: State

    /// - Parameter refusal: why the site would refuse the order, if it has not taken it yet.
    init(_ file: WorkOrderFile, at site: OrderRecipient, _ status: RemoteSiteStatus?, refusal: LocalizableMessage?) {
        self.site = site.name
        let reported = status?.refusals.first { $0.order == file.fileName(at: site.name) }?.reason
        if let status, status.identity == site.cluster,
            status.lastReport.acceptedOrders.contains(file.digest(at: site.name))
        {
            // A failure in a report with a lower serial number was a refusal before the site accepted the order.
            let failure = status.failuresByFile[file.fileName(at: site.name)]
            let afterAcceptance = failure.flatMap { $0.serial >= site.serial ? $0.reason : nil }
            state = (reported ?? afterAcceptance).map(State.refused) ?? .confirmed
        } else {
            state = refusal.map(State.wouldBeRefused) ?? reported.map(State.refused) ?? .written
        }
    }
}
