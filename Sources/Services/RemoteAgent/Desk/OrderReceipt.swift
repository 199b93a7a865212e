package import ClusterModel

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
            status.hasAccepted(file.order.action, digest: file.digest(at: site.name), serial: site.serial)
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

extension RemoteSiteStatus {
    /// True if the site's reports show that it has accepted an order without stages.
    func hasAccepted(_ action: WorkOrder.Action, digest: String, serial: Int) -> Bool {
        if let accepted = lastReport.acceptedOrders { return accepted.contains(digest) }
        // An agent of release 1.1 tells only the serial number of its last order. It may have refused this order, and
        // accepted a later one.
        let name = WorkOrderFile.fileStem(of: action, digest: digest)
        let wasRefused = failuresByFile.contains { $0.key.hasPrefix(name) && $0.value.serial < serial }
        return (self.serial == serial || self.serial > serial && !wasRefused)
            && !(action.stopsRun && lastReport.run?.state == "running")
    }
}
