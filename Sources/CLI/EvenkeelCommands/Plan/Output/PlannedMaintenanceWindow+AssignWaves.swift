import ClusterModel
import Config
import Execution
import Planning
import Rollout

extension PlannedMaintenanceWindow {
    /// Assigns the waves to maintenance windows. Assumes that the run starts now, and that each wave takes its maximum
    /// time.
    ///
    /// Nil if there are no windows or no waves.
    static func assignWaves(
        _ plan: Plan,
        _ settings: Settings,
        on cluster: Cluster,
        _ estimates: WaveDurationEstimates
    ) throws -> [PlannedMaintenanceWindow]? {
        let schedule = try MaintenanceWindowSchedule(settings.windows, from: plan.createdAt)
        if schedule.isAlwaysOpen || plan.waves.isEmpty { return nil }
        let times = estimates.waveDurations(of: plan, in: cluster)
        let waves = zip(plan.waves, times).map { wave, time in
            let soak = wave.isCanary ? plan.policy.canary?.soak ?? .zero : .zero
            return (number: wave.number, time: Duration.seconds(time.high), soak: soak)
        }
        return WaveToWindowAssignment(schedule, waves: waves, from: plan.createdAt).openings.map {
            PlannedMaintenanceWindow(opens: "\($0.start)", closes: "\($0.end)", waves: $0.waves)
        }
    }
}
