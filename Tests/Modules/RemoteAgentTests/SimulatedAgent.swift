import ClusterModel
import Config
import Foundation
import PlanModel
import Rollout

@testable import Agent
@testable import Orders

/// The real rules of an agent. Its plans and runs are simulated, and a run ends at the next poll.
struct SimulatedAgent {
    private(set) var state = PersistedAgentState()
    private var orders: [(order: WorkOrder, digest: String)] = []
    private var readFiles: Set<String> = []
    /// The number of orders with the action `check` that the agent has taken.
    private(set) var checkCount = 0
    private(set) var installed: String?

    private mutating func readOrders(at site: SimulatedSites.Site) {
        for (name, contents) in site.inbox.sorted(by: { $0.key < $1.key })
        where name.hasSuffix(".order") && !readFiles.contains(name) {
            guard let text = try? SignedDocument(fileContents: contents), let whole = try? text.read(WorkOrder.self)
            else { continue }
            readFiles.insert(name)
            guard let order = try? whole.resolved(at: site.name, cluster: site.cluster), order.cluster == site.cluster
            else { continue }
            if order.staged != nil {
                orders.append((order, text.digest))
            } else if order.action.isStopOrder
                ? state.isPending(stop: order, text, standing: nil) : order.serial > state.serial
            {
                state.markAccepted(order, text)
                if order.action == .check { checkCount += 1 }
            }
        }
    }

    /// Returns the titles of the orders that it has started, and whether a run has finished.
    mutating func poll(
        at site: SimulatedSites.Site,
        clock: Instant,
        uptime: Duration,
        isBroken: Bool
    ) -> (started: [String], hasFinished: Bool) {
        readOrders(at: site)
        if orders.isEmpty { return ([], false) }
        for (order, digest) in orders { _ = state.track(order, digest: digest, uptime: uptime) }
        let signals = site.inbox.filter { $0.key.hasSuffix(StageSignal.fileSuffix) }.map {
            StageSignalFile(name: $0.key, contents: $0.value)
        }
        state.updateStagedOrders(signals, site: site.name, now: clock, uptime: uptime)
        var (started, hasFinished) = ([String](), false)
        for index in state.stagedOrders.indices {
            var record = state.stagedOrders[index]
            if record.progress.state == .running {
                record.set(site.fault == .runFails ? .failed : .done)
                hasFinished = site.fault != .runFails
            }
            let isOpen = site.isWindowOpen && site.calendar.isOpen(at: clock)
            switch record.nextStep(now: clock, silentAfter: SimulatedSites.silentAfter, isWindowOpen: isOpen) {
            case .nothing: break
            case .start where site.fault != .blocked:
                if start(&record, at: site) { started.append(record.progress.title) }
            default: record.set(site.fault == .blocked ? .blocked : .ready)
            }
            if record.progress.state == .done {
                let losses = SiteLosses(down: isBroken ? ["shop/web"] : [])
                record.checkHealth(losses, every: SimulatedSites.step, silentAfter: SimulatedSites.silentAfter)
            }
            state.stagedOrders[index] = record
        }
        return (started, hasFinished)
    }

    private mutating func start(_ record: inout StagedOrderRecord, at site: SimulatedSites.Site) -> Bool {
        let tested = record.preferredVersions(untested: site.untested)?.targets(for: "worker") ?? []
        let version = site.mirror?.last(where: tested.contains) ?? site.mirror?.last
        let changes = ChangesByKind(version.map { ["worker": [$0]] } ?? [:])
        let obstacles = site.mirror == nil ? [] : record.admit(changes, untested: site.untested)
        guard obstacles.isEmpty else {
            record.set(.blocked, obstacles)
            return false
        }
        installed = version
        record.begin(plan: "plan", readyNodes: [])
        return true
    }

    func report(of site: SimulatedSites.Site, clock: Instant) -> RemoteSiteReport {
        var report = RemoteSiteReport(
            site: site.name,
            number: 1,
            at: clock,
            release: "",
            clusterName: "",
            identity: site.cluster,
            serial: state.serial
        )
        (report.stagedOrders, report.rules) = (state.stagedOrders.map(\.progress), SiteOrderRules(approvals: 1))
        report.acceptedOrders = state.acceptedOrders
        return report
    }
}
