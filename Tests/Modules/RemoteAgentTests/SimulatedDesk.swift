import ClusterModel
import PlanModel
import Testing

@testable import Desk
@testable import Orders

/// The real rules of the desk, without its folders.
struct SimulatedDesk {
    private var record = DeskRecord()
    private var orders: [WorkOrderFile] = []
    private let key = GeneratedKey(secret: Array(repeating: 7, count: 32))
    private(set) var decision: StageDecision?

    private func file(_ order: WorkOrder, for sites: [OrderRecipient], at now: Instant) throws -> WorkOrderFile {
        var order = order
        order.address(to: sites, asGroup: sites.count > 1, at: now)
        return try WorkOrderFile(order, salt: Array("\(now) \(order.action)".utf8), path: "")
    }

    private func recipient(_ site: SimulatedSites.Site) -> OrderRecipient {
        var recipient = OrderRecipient(name: site.name, cluster: site.cluster, serial: 0)
        (recipient.serial, recipient.stage) = (record[recipient].serial + 1, site.stage)
        return recipient
    }

    /// Makes the order that the desk delivers from now on. Its title is its number.
    mutating func makeOrder(for sites: [SimulatedSites.Site], now: Instant) throws {
        var order = WorkOrder(serial: 1, action: .run, cluster: "", notAfter: now + .seconds(90 * 86_400))
        order.staged = StagedWork(
            playbook: PlaybookStoredInPlan(file: "\(orders.count)", text: ""),
            waitSeconds: Int(SimulatedSites.wait.components.seconds),
            deskKey: key?.publicKey
        )
        orders.append(try file(order, for: sites.map(recipient), at: now))
    }

    /// - Parameter number: of the order. Nil for the last one.
    mutating func deliver(
        _ statuses: [RemoteSiteStatus],
        order number: Int? = nil,
        isDryRun: Bool,
        now: Instant
    ) throws -> [SimulatedSites.File] {
        let order = orders[number ?? orders.count - 1]
        let known = record.begin(statuses, now: now)
        let holds = record.remember(staged: order, isRefused: false, now: now)
        let decision = StageDecision(order, statuses: known, isDryRun: isDryRun, record: &record, now: now)
        self.decision = decision
        let (name, contents) = (order.fileName(at: ""), order.text.fileContents)
        return try files(of: holds + decision.signals)
            + decision.signals.filter { $0.instruction != .hold }.map {
                .init(site: $0.site, name: name, contents: contents)
            }
    }

    /// Delivers a stop or a resume of the last order, or a `check`.
    mutating func send(
        _ action: WorkOrder.Action,
        to sites: [SimulatedSites.Site],
        now: Instant
    ) throws -> [SimulatedSites.File] {
        var recipients = sites.map(recipient)
        for index in recipients.indices where action.hasTarget {
            recipients[index].targetOrder = orders.last?.text.digest
        }
        let file = try file(WorkOrder(serial: 1, action: action, cluster: "", notAfter: now), for: recipients, at: now)
        _ = record.begin([], now: now)
        for site in recipients { record.remember(file.order.part(of: site), digest: file.text.digest, at: site) }
        return try files(of: record.holdsOfStops(now: now))
            + sites.map { .init(site: $0.name, name: file.fileName(at: $0.name), contents: file.text.fileContents) }
    }

    mutating func postpone(_ site: SimulatedSites.Site, until end: Instant) throws {
        record[recipient(site)].orders[try #require(orders.last).text.digest]?.postponedUntil = end
    }

    private func files(of signals: [StageSignal]) throws -> [SimulatedSites.File] {
        try signals.map {
            let text = try #require(key).signing(SignedDocument($0), as: .stage)
            return .init(site: $0.site, name: StageSignal.fileName(for: $0.order), contents: text.fileContents)
        }
    }
}
