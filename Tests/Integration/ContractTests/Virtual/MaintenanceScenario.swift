import Execution
import Testing

/// A short story for the simulator. All nodes need a patch, and times count from midnight before the first Saturday.
///
/// A quiet run cordons its canary after 20 seconds, starts its second wave after 3 minutes, and ends after 8 minutes.
struct MaintenanceScenario {
    var traits = MaintenanceSimulationOptions()
    var entries = [SimulatedMaintenanceEntry()]
    var script: [(Duration, SimulatedIncident)]

    init(_ script: [(Duration, SimulatedIncident)] = [], _ change: (inout MaintenanceScenario) -> Void = { _ in }) {
        self.script = script
        change(&self)
    }

    /// Only one of the three waves fits into a window.
    mutating func makeLong() {
        (entries[0].window, traits.stepTime, traits.expectedTime) = (.short, .minutes(4), .seconds(510))
    }

    var site: SimulatedMaintenanceEnvironment {
        let patches = entries.map { (Duration.seconds(1), SimulatedIncident.patch($0.name)) }
        return SimulatedMaintenanceEnvironment(traits, entries, script: patches + script.map { (.days(5) + $0, $1) })
    }

    /// Plays so many Saturdays with the real service, to which the judge must have no objection.
    func play(weeks: Int = 1, sourceLocation: SourceLocation = #_sourceLocation) -> SimulatedMaintenanceEnvironment {
        let site = MaintenanceSimulation.play(site, for: .days(7 * weeks))
        #expect(site.checker.violations.isEmpty, sourceLocation: sourceLocation)
        return site
    }
}

extension SimulatedMaintenanceEnvironment {
    var outcomes: [MaintenanceWindowOutcome] { checker.windows.outcomes }
    var results: [MaintenanceWindowOutcome.Result] { outcomes.map(\.result) }

    /// How many notices for `blocked` have this in their text.
    func blockedNoticeCount(_ words: String) -> Int {
        notices.count { $0.event == "blocked" && $0.text.contains(words) }
    }
}
