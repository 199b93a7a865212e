import ClusterModel
import Simulation
import Synchronization

/// Simulates the maintenance service and its environment in virtual time. The same input always gives the same result.
final class MaintenanceSimulation: Sendable {
    let stage: VirtualTimeExecutor
    private let state: Mutex<SimulatedMaintenanceEnvironment>
    private let service = Mutex<Task<Void, any Error>?>(nil)

    private init(_ site: SimulatedMaintenanceEnvironment) {
        stage = VirtualTimeExecutor(at: site.now)
        state = Mutex(site)
    }

    func site<Value: Sendable>(_ body: (inout SimulatedMaintenanceEnvironment) throws -> Value) rethrows -> Value {
        try state.withLock { try body(&$0) }
    }

    /// - Parameter serve: the main loop of a service process, which runs until it is cancelled.
    /// - Returns: the final state of the environment, including its rule checker.
    static func play(
        _ site: SimulatedMaintenanceEnvironment,
        for time: Duration,
        serve: @escaping @Sendable (SimulatedMaintenanceActions) async throws -> Void = { try await $0.serve() }
    ) -> SimulatedMaintenanceEnvironment {
        let world = MaintenanceSimulation(site)
        _ = world.stage.run(
            { try await world.supervise(serve) },
            until: SimulatedMaintenanceWindow.start + time,
            onAdvance: world.pass,
            stop: {
                world.site { $0.service.end = .killed }
                world.service.withLock { $0 }?.cancel()
            }
        )
        return world.site { site in
            site.checker.noteEndOfTime(hasHooks: !site.has(.hooksDown))
            return site
        }
    }

    /// Restarts the service whenever it ends, as systemd or a Deployment does.
    private func supervise(_ serve: @escaping @Sendable (SimulatedMaintenanceActions) async throws -> Void) async throws
    {
        while true {
            site { $0.startService() }
            let task = Task(executorPreference: stage) { try await serve(SimulatedMaintenanceActions(self)) }
            service.withLock { $0 = task }
            _ = await task.result
            try Task.checkCancellation()
            site { $0.serviceHasEnded() }
            try await stage.sleep(until: stage.now + site { $0.service.downtime })
        }
    }

    private func pass(to now: Instant) -> Instant? {
        let (isEnding, next) = site { site in
            site.advance(to: now)
            return (site.service.isUp && site.service.end != nil, site.nextMoment)
        }
        if isEnding { service.withLock { $0 }?.cancel() }
        return next
    }
}
