import BackendAPI
import ClusterModel
import Config
import RemoteAgent
import Support

/// Follows the cluster for machines that are dead, for `evenkeel maintain` and the agent alike.
struct DeadMachineMonitor {
    private let site: ClusterOptions
    private let live: any ScheduledMaintenanceContext
    private let tool: SubprocessDeadMachineActions

    /// How often it looks for them, as long as the cluster changes at all.
    private static let checkInterval = Duration.seconds(30)

    init(_ site: ClusterOptions, _ program: AgentCommandRunner, _ live: any ScheduledMaintenanceContext) {
        (self.site, self.live, tool) = (site, live, SubprocessDeadMachineActions(program, live))
    }

    /// Settings that cannot be read now, or a cluster that is away, are no reason to end.
    func watch() async throws {
        while true {
            do { try await check(once: false) } catch {
                try Task.checkCancellation()
                tool.log("\(error); tries again")
            }
            try await MonotonicWallClock().sleep(until: MonotonicWallClock().now + Self.checkInterval)
        }
    }

    /// Follows the cluster until that is away, or the settings have no `deadMachines`.
    func check(once: Bool) async throws {
        let settings = try live.settings()
        guard settings.deadMachines != nil else { return }
        try await site.withBackend(settings) { backend in
            var (cluster, next) = (Cluster?.none, MonotonicWallClock().now)
            for try await observation in backend.observe() {
                switch observation {
                case .snapshot(let whole): cluster = whole
                case .change(let change): cluster?.apply(change)
                case .relisted(let changes): for change in changes { cluster?.apply(change) }
                case .interrupted: cluster = nil
                case .upToDate: break
                }
                guard let cluster, MonotonicWallClock().now >= next else { continue }
                guard let limits = try live.settings().deadMachines else { return }
                var machines = DeadMachineController(limits, tool, time: SystemWallClock())
                try await machines.reconcile(at: cluster, lockHolder: try await Self.lockHolder(of: backend))
                if once { return }
                next = MonotonicWallClock().now + Self.checkInterval
            }
        }
    }

    /// The first word is the run's own name, which stays when another process takes the run up.
    private static func lockHolder(of backend: any ClusterBackend) async throws -> String? {
        guard let lock = try await backend.lock(), !lock.isExpired else { return nil }
        return String(lock.holder.prefix { $0 != " " })
    }
}
