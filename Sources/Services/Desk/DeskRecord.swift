import ClusterModel
import Orders

/// What the desk remembers about its deliveries. The folders of orders and reports cannot hold that: they travel, and
/// anything can happen to them.
struct DeskRecord: Codable {
    /// A `pause`, `abort` or `resume` that was delivered to a site.
    struct Stop: Codable {
        var action: WorkOrder.Action
        var serial: Int
        var madeAt: Instant?
        /// See ``OrderRecipient/targetOrder``.
        var target: String?
        var isForGroup: Bool
        /// True for a `resume` that no report of the site has confirmed yet. It ends no stop until then.
        var isUnconfirmed: Bool?
    }

    /// A staged order at one site.
    struct Order: Codable {
        /// The digest that the order has at the desk.
        var id: String
        var serial: Int
        var madeAt: Instant
        var notAfter: Instant
        /// True once it was delivered, also as a dry run, unless every site would have refused it.
        var isCurrent = false
        /// The ``StageSignal/sequence`` of the last permission to start, until the site is known not to have used it.
        var lastPermission: Instant?
        var hasBegun = false
        var postponedUntil: Instant?
    }

    struct Site: Codable {
        var name: String
        /// The highest serial number that was delivered.
        var serial = 0
        /// The digests of the delivered orders without stages, by their serial numbers.
        var delivered: [String: String] = [:]
        var lastReportAt: Instant?
        /// By digest.
        var stops: [String: Stop] = [:]
        /// By the digest that the site knows.
        var orders: [String: Order] = [:]

        /// Returns the `pause` or `abort` that holds for an order, by the same rule as the site.
        func stop(of digest: String) -> Stop? { Self.holding(stops(for: digest).filter { $0.isUnconfirmed != true }) }

        /// True if a stop holds for an order only because the site has not yet confirmed the `resume`.
        func awaitsResume(of digest: String) -> Bool {
            stop(of: digest) != nil && Self.holding(stops(for: digest)) == nil
        }

        private func stops(for digest: String) -> [Stop] {
            guard let order = orders[digest] else { return [] }
            return stops.values.filter { stop in
                stop.target.map { $0 == digest }
                    ?? (stop.serial >= order.serial && stop.madeAt ?? order.madeAt >= order.madeAt)
            }
        }

        private static func holding(_ stops: [Stop]) -> Stop? {
            let last = stops.max { ($0.serial, $0.action.stopsRun ? 1 : 0) < ($1.serial, $1.action.stopsRun ? 1 : 0) }
            return stops.first { $0.action == .abort } ?? (last?.action == .pause ? last : nil)
        }

        /// The earlier orders that this one replaces, if they have not begun.
        func orders(replacedBy digest: String) -> [String] {
            guard let order = orders[digest], order.isCurrent else { return [] }
            return orders.filter { $0.value.madeAt < order.madeAt && !$0.value.hasBegun }.keys.sorted()
        }

        fileprivate func isReplaced(_ digest: String) -> Bool {
            orders.keys.contains { orders(replacedBy: $0).contains(digest) }
        }
    }

    private var version = 2
    /// By the site's name and the ID of its cluster.
    private var sites: [String: Site] = [:]
    /// The ``StageSignal/sequence`` of the last delivery.
    private(set) var sequence = Instant(milliseconds: 0)

    subscript(site: OrderRecipient) -> Site {
        get { sites["\(site.name) \(site.cluster)"] ?? Site(name: site.name) }
        set { sites["\(site.name) \(site.cluster)"] = newValue }
    }

    /// Begins a delivery, and returns the status of each site. A report that is older than an earlier one is in doubt.
    mutating func begin(_ statuses: [RemoteSiteStatus], now: Instant) -> [String: RemoteSiteStatus] {
        sequence = max(now, sequence + .milliseconds(1))
        var byName: [String: RemoteSiteStatus] = [:]
        for var status in statuses {
            let site = OrderRecipient(name: status.site, cluster: status.identity, serial: 0)
            // A time that is in the future now has come from a wrong clock at the desk.
            if let last = self[site].lastReportAt, status.lastReportAt < last, last <= now + WorkOrder.clockTolerance {
                status.add(
                    doubt: """
                        the site's latest report is older than the report dated \(last) that was seen earlier: fetch \
                        the site's reports again
                        """
                )
            } else if !status.lastReport.isFromFuture(now: now) {
                self[site].lastReportAt = status.lastReportAt
            }
            confirmResumes(by: status)
            byName[status.site] = status
        }
        return byName
    }

    mutating func confirmResumes(by status: RemoteSiteStatus) {
        let site = OrderRecipient(name: status.site, cluster: status.identity, serial: 0)
        for (digest, resume) in self[site].stops where resume.isUnconfirmed == true {
            if status.lastReport.acceptedOrders.contains(digest) {
                self[site].stops[digest]?.isUnconfirmed = nil
            }
        }
    }

    /// Remembers an order without stages.
    ///
    /// - Parameter order: the part of the order that the site sees.
    mutating func remember(_ order: WorkOrder, digest: String, at site: OrderRecipient) {
        self[site].serial = max(self[site].serial, site.serial)
        self[site].delivered["\(site.serial)"] = digest
        guard order.action.stopsRun || order.action == .resume, self[site].stops[digest] == nil else { return }
        self[site].stops[digest] = Stop(
            action: order.action,
            serial: site.serial,
            madeAt: order.madeAt,
            target: site.targetOrder,
            isForGroup: order.isForGroup == true,
            isUnconfirmed: order.action == .resume ? true : nil
        )
    }

    /// Remembers a staged order.
    ///
    /// - Parameter isRefused: true if every site would refuse the order. It then replaces no other one.
    /// - Returns: a hold for each site of the orders that it replaces. Such a site may be in no stage of the new order.
    mutating func remember(staged file: WorkOrderFile, isRefused: Bool, now: Instant) -> [StageSignal] {
        let order = file.order
        var replaced: Set<String> = []
        for site in order.sites ?? [] {
            let digest = file.digest(at: site.name)
            var own =
                self[site].orders[digest]
                ?? Order(
                    id: file.text.digest,
                    serial: site.serial,
                    madeAt: order.madeAt ?? now,
                    notAfter: order.notAfter
                )
            let isNew = !own.isCurrent && !isRefused
            own.isCurrent = own.isCurrent || !isRefused
            self[site].orders = self[site].orders.filter { now < $0.value.notAfter || $0.value.madeAt > own.madeAt }
            (self[site].orders[digest], self[site].serial) = (own, max(self[site].serial, site.serial))
            if isNew {
                replaced.formUnion(self[site].orders(replacedBy: digest).compactMap { self[site].orders[$0]?.id })
            }
        }
        return holds(now: now) { site, digest in site.orders[digest].map { replaced.contains($0.id) } == true }
    }

    /// True if a newer order has replaced this one at any of its sites. It then starts at none, also not at a site that
    /// the newer order has dropped.
    func isReplaced(order id: String) -> Bool {
        sites.values.contains { site in site.orders.contains { $0.value.id == id && site.isReplaced($0.key) } }
    }

    /// Returns a hold for each order that a stop holds, at all its sites.
    func holdsOfStops(now: Instant) -> [StageSignal] { holds(now: now) { $0.stop(of: $1) != nil } }

    private func holds(now: Instant, where isHeld: (Site, String) -> Bool) -> [StageSignal] {
        sites.values.sorted { $0.name < $1.name }.flatMap { site in
            site.orders.filter { now < $0.value.notAfter && !$0.value.hasBegun && isHeld(site, $0.key) }.keys.sorted()
                .map {
                    StageSignal(
                        order: $0,
                        site: site.name,
                        instruction: .hold,
                        sentAt: now,
                        answers: site.lastReportAt ?? now,
                        sequence: sequence
                    )
                }
        }
    }

    /// Records what a site's report proves about its permission to start.
    mutating func update(_ digest: String, at site: OrderRecipient, from status: RemoteSiteStatus?) {
        guard let status, status.identity == site.cluster, status.doubts.isEmpty, var order = self[site].orders[digest],
            let progress = status.stagedOrders?.first(where: { $0.order == digest })
        else { return }
        order.hasBegun = progress.hasBegun
        if let answered = progress.lastSignal, !progress.hasBegun, answered > order.lastPermission ?? answered {
            order.lastPermission = nil
        }
        self[site].orders[digest] = order
    }

    /// Records the permissions to start among the signals of an order.
    mutating func remember(_ signals: [StageSignal], of sites: [OrderRecipient]) {
        let starts = Dictionary(signals.filter { $0.instruction == .start }.map { ($0.site, $0) }) { $1 }
        for site in sites {
            if let signal = starts[site.name] { self[site].orders[signal.order]?.lastPermission = signal.sequence }
        }
    }
}
