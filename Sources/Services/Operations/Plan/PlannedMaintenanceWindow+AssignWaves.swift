import ClusterModel
import Config
import Execution
import PlanModel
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
        let schedule = try MaintenanceWindowSchedule(settings, from: plan.createdAt)
        if schedule.isAlwaysOpen || !plan.hasWork { return nil }
        var times = estimates.waveDurations(of: plan, in: cluster)[...]
        let playbook = plan.tasks.isEmpty ? nil : plan.playbook?.parsed
        var work: [(number: Int, time: Duration, soak: Duration)] = []
        for section in PlanExecutionOutline(plan).sections {
            for task in section.work.compactMap(\.task) {
                let time = playbook.map { estimates.duration(of: task, in: $0).high } ?? 0
                work.append((numberOfTask, .seconds(time), .zero))
            }
            for wave in section.waves {
                let soak = wave.isCanary ? plan.policy.canary?.soak ?? .zero : .zero
                work.append((wave.number, .seconds(times.removeFirst().high), soak))
            }
        }
        return WaveToWindowAssignment(schedule, waves: work, from: plan.createdAt).openings.map { opening in
            let waves = opening.waves.filter { $0 != numberOfTask }
            return PlannedMaintenanceWindow(opens: "\(opening.start)", closes: "\(opening.end)", waves: waves)
        }
    }

    /// A dummy wave number for the work between waves. This work uses time in a window, but is left out of the window's
    /// list of waves.
    private static let numberOfTask = 0
}
