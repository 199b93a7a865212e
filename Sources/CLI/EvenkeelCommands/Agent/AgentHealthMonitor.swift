import Agent
import ClusterModel
import Config
import Operations
import Scheduler
import Storage
import Support

/// Measures the objectives of a site in the agent's process, unless `evenkeel watch` does.
struct AgentHealthMonitor {
    let clusterOptions: ClusterOptions
    let agent: RemoteSiteAgent
    let time: any WallClock

    private static let checkInterval = Duration.seconds(5)
    private static let retryInterval = Duration.seconds(30)

    func watch() async throws {
        while true {
            do { try await record() } catch {
                try Task.checkCancellation()
                Console.printNote("evenkeel: cannot monitor workload health: \(error); retrying")
                try await time.sleep(until: time.now + Self.retryInterval)
            }
            try await time.sleep(until: time.now + Self.checkInterval)
        }
    }

    /// Returns when the settings change, or `evenkeel watch` starts.
    private func record() async throws {
        let settings = try agent.maintenance.settings()
        let cluster = ClusterIdentity(agent.cluster.name, identity: agent.cluster.identity)
        let recording = HealthRecording(
            clusterOptions: clusterOptions,
            settings: settings,
            journal: try StateFolder.journalPath(state: agent.program.stateFolder, cluster: cluster),
            isAgent: true
        )
        let locks = recording.locks
        guard !settings.objectives.isEmpty || settings.remoteAgent.sendsMonthlyReports, !locks.isHeldByWatch else {
            return
        }
        let waitForChange: HealthRecording.Work = { [time, store = agent.maintenance] in
            while !locks.isHeldByWatch, tryOrLog({ try store.settings() }) ?? settings == settings {
                try await time.sleep(until: time.now + Self.checkInterval)
            }
        }
        try await clusterOptions.withBackend(settings) { backend in
            try await recording.run(on: backend, identity: cluster.identity) { _, work in
                do { try await untilFirstEnds(work + [waitForChange]) } catch  where Task.isCancelled {
                    DebugLog.dropped(error)
                }
            }
        }
    }
}
