import Execution
import Testing

/// A short scripted scenario for the simulation. All nodes need a patch, and times count from the start of the first
/// Saturday.
///
/// An undisturbed run cordons its canary after 20 seconds, starts its second wave after 3 minutes, and ends after 8
/// minutes.
struct MaintenanceScenario {
    var traits = MaintenanceSimulationOptions()
    var entries = [SimulatedMaintenanceEntry()]
    var script: [(Duration, SimulatedIncident)]

    init(_ script: [(Duration, SimulatedIncident)] = [], _ change: (inout MaintenanceScenario) -> Void = { _ in }) {
        self.script = script
        change(&self)
    }

    /// Makes the run so long that only one of the three waves fits into a window.
    mutating func makeLong() {
        (entries[0].window, traits.stepTime, traits.expectedTime) = (.short, .minutes(4), .seconds(510))
    }

    var site: SimulatedMaintenanceEnvironment {
        let patches = entries.map { (Duration.seconds(1), SimulatedIncident.patch($0.name)) }
        return SimulatedMaintenanceEnvironment(traits, entries, script: patches + script.map { (.days(5) + $0, $1) })
    }

    /// Simulates `weeks` weeks with the real service, and expects no rule violation.
    func play(weeks: Int = 1, sourceLocation: SourceLocation = #_sourceLocation) -> SimulatedMaintenanceEnvironment {
        let site = MaintenanceSimulation.play(site, for: .days(7 * weeks))
        #expect(site.checker.violations.isEmpty, sourceLocation: sourceLocation)
        return site
    }
}

extension SimulatedMaintenanceEnvironment {
    var outcomes: [MaintenanceWindowOutcome] { checker.windows.outcomes }
    var results: [MaintenanceWindowOutcome.CompletionStatus] { outcomes.map(\.result) }

    /// Returns how many `blocked` notifications contain `words`.
    func blockedNoticeCount(_ words: String) -> Int {
        notices.count { $0.event == "blocked" && $0.text.contains(words) }
    }
}
