import ClusterModel
import Rollout
import TestSupport

/// An entry of the `maintenance` setting in the simulation.
struct SimulatedMaintenanceEntry: Equatable {
    var name = "patches"
    var window = SimulatedMaintenanceWindow.saturday
    var isPaused = false
    var skippedDays: Set<String> = []
    /// The revision of the playbook, which each edit increments.
    var playbook = 0
    var haltsOnObstacle = false
    /// True if the entry's selector matches no node.
    var choosesNothing = false
}

/// A temporary fault in the simulated environment.
enum EnvironmentFault: CaseIterable {
    case apiDown, keyRefused, hooksDown, unreadableSettings, signerRemoved
    /// The last step fails on every node.
    case badPatch
    /// The gate before each wave is closed.
    case alarm
    /// The `needed` check fails on one node. That node is an obstacle in a plan, and cannot be prepared in a run.
    case mirrorAway
    /// On one node `needed` stays true after the maintenance.
    case stuckPackage
    /// The playbook of the first entry cannot be read.
    case playbookMissing
}

/// An event that a simulation script can schedule.
enum SimulatedIncident {
    /// All nodes need the entry's maintenance.
    case patch(String = "patches")
    case begin(EnvironmentFault)
    case end(EnvironmentFault)
    case killRun
    /// The service ends and is back after a while. A new pod has an empty state folder.
    case restart(ServiceStopKind, after: Duration = .seconds(30), asNewPod: Bool = false)
    /// The service and its run are killed after this number of further calls to the environment.
    case killAtCall(Int)
    case setClock(by: Duration)
    /// Changes the entry with this name, if it exists.
    case edit(String = "patches", @Sendable (inout SimulatedMaintenanceEntry) -> Void)
    case remove(String = "patches")
    case revoke
    /// Restores the initial entries.
    case restore
    case pause, resume, abort
    /// The user resumes or aborts the run, if it waits for the user.
    case visit(aborts: Bool)
    /// Generates the incidents of the next seven days.
    case newWeek

    enum ServiceStopKind: CaseIterable {
        case graceful, killed
        /// Only the service process is killed. Its run continues.
        case killedAlone
    }
}

/// Generates a random environment and its weekly incidents from a seed.
struct IncidentGenerator {
    private var random: SplitMix

    init(seed: UInt64) { random = SplitMix(seed: seed) }

    private mutating func isOne(in count: Int) -> Bool { random.below(count) == 0 }
    private mutating func pick<Value>(_ values: [Value]) -> Value { values[random.below(values.count)] }
    private mutating func time(upTo limit: Duration) -> Duration { .seconds(1 + random.below(Int(limit.seconds))) }

    /// A daily window takes seven times as long to simulate, so it is chosen less often.
    private mutating func window() -> SimulatedMaintenanceWindow {
        isOne(in: 25) ? .daily : pick(SimulatedMaintenanceWindow.allCases.filter { ![.daily, .monthly].contains($0) })
    }

    mutating func site() -> (MaintenanceSimulationOptions, [SimulatedMaintenanceEntry]) {
        var traits = MaintenanceSimulationOptions()
        (traits.isPod, traits.hasOrder) = (isOne(in: 2), isOne(in: 3))
        traits.stepTime = .seconds(pick([30, 60, 150]))
        traits.expectedTime = isOne(in: 3) ? .seconds(30) : traits.stepTime * 2 + .seconds(30)
        traits.soak = pick([.zero, .zero, .minutes(2), .hours(3)])
        traits.onWindowClose = isOne(in: 4) ? .pause : .finish
        traits.pace = isOne(in: 3) ? .eager : .wave
        let names = ["patches", "reboots", "runtime"].prefix(pick([1, 1, 2, 2, 3]))
        return (
            traits, names.map { SimulatedMaintenanceEntry(name: $0, window: window(), haltsOnObstacle: isOne(in: 5)) }
        )
    }

    /// Generates the incidents of one week. Most occur during or soon after a run, where they matter. Many weeks have
    /// none.
    ///
    /// - Returns: the incidents, each with its delay after `wall`.
    mutating func week(from wall: Instant, _ entries: [SimulatedMaintenanceEntry]) -> [(Duration, SimulatedIncident)] {
        var incidents: [(Duration, SimulatedIncident)] = [(time(upTo: .days(4)), .visit(aborts: isOne(in: 2)))]
        guard random.below(5) < 2 else { return incidents }
        let entry = pick(entries)
        let openings = entry.window.spans(after: wall).prefix(7).map { $0.opening.since(wall) }
        let opening = pick(openings.filter { $0 < .days(7) } + [openings[0]])
        for other in entries where other == entry || isOne(in: 3) {
            incidents.append((.seconds(1), .patch(other.name)))
        }
        for _ in 0..<pick([0, 1, 2, 3, 5]) {
            let moment =
                isOne(in: 5)
                ? time(upTo: .days(7)) : opening + time(upTo: pick([.minutes(4), .minutes(16)])) - .seconds(30)
            incidents += randomIncidents(of: entry, in: wall + opening).map { (max(moment, .seconds(1)) + $0, $1) }
        }
        return incidents
    }

    /// Returns one immediate random incident and its follow-up incidents.
    private mutating func randomIncidents(
        of entry: SimulatedMaintenanceEntry,
        in opening: Instant
    ) -> [(Duration, SimulatedIncident)] {
        let later = time(upTo: pick([.minutes(1), .minutes(20), .hours(5), .days(9)]))
        switch random.below(20) {
        case 0...5:
            let fault = pick(EnvironmentFault.allCases + [.apiDown])
            // A fault of a single node may stay unrepaired for up to four weeks.
            let isSmall = [.mirrorAway, .stuckPackage].contains(fault)
            return [(.zero, .begin(fault)), (isSmall ? time(upTo: .days(28)) : later, .end(fault))]
        case 6, 7: return [(.zero, .killRun)]
        case 8...11:
            let downtime = isOne(in: 3) ? later : .seconds(10)
            let end = pick(SimulatedIncident.ServiceStopKind.allCases)
            return [(.zero, .restart(end, after: downtime, asNewPod: !isOne(in: 3)))]
        case 12: return [(.zero, .killAtCall(1 + random.below(25)))]
        case 13:
            let jump = time(upTo: pick([.hours(1), .hours(12), .days(9)])) + .minutes(2)
            let shift = isOne(in: 2) ? jump : .zero - jump
            return [(.zero, .setClock(by: shift)), (later, .setClock(by: .zero - shift))]
        case 14...16: return [(.zero, edit(of: entry, in: opening)), (later, .restore)]
        case 17, 18: return [(.zero, .pause), (later, isOne(in: 3) ? .abort : .resume)]
        default: return [(.zero, isOne(in: 2) ? .abort : .resume)]
        }
    }

    private mutating func edit(of entry: SimulatedMaintenanceEntry, in opening: Instant) -> SimulatedIncident {
        let (day, window) = (entry.window.day(of: opening), window())
        return pick([
            .edit(entry.name) { $0.isPaused = true }, .edit(entry.name) { $0.skippedDays.insert(day) },
            .edit(entry.name) { $0.window = window }, .edit(entry.name) { $0.playbook += 1 }, .remove(entry.name),
            .revoke,
        ])
    }
}
