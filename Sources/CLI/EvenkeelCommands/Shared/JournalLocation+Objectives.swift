import Availability
import ClusterModel
import Config
import Foundation
import Reporting
import Storage
import Support

/// Loads the availability objectives (SLOs) of the workloads.
extension JournalLocation {
    /// Returns every availability objective (SLO), with the workloads that it applies to.
    func objectives(of settings: Settings) async throws -> [WorkloadSLO] {
        let labels = try await observations()?.labels() ?? [:]
        return settings.objectives.map { WorkloadSLO($0, labels: labels) }
    }

    /// Loads the settings file. If the user named no file, `evenkeel.yaml` is used. That default file may have no
    /// availability objectives (SLOs). The objectives are then taken from the records of earlier runs and of `evenkeel
    /// watch`.
    func settings() async throws -> Settings {
        let path = config ?? "evenkeel.yaml"
        let data = try UserInputFile.contents(of: path)
        if data == nil, config != nil { throw UserError("\(path): there is no such settings file") }
        var settings =
            try data.map { try Settings.load(file: path, text: try TextFileDecoder.decode($0, of: path)) }
            ?? .default
        guard config == nil, settings.reportSettingsYAML == nil, let text = try await observations()?.objectives()
        else {
            return settings
        }
        let noted = try Settings.load(file: "the record's promises", text: text)
        (settings.objectives, settings.report) = (noted.objectives, noted.report)
        return settings
    }

    private func observations() throws -> HealthObservationDatabase? {
        try HealthObservationDatabase.openForReading(path: HealthObservationDatabase.path(beside: try file()))
    }
}

extension WorkloadSLO {
    /// Creates an availability objective (SLO) from its entry in the settings.
    ///
    /// - Parameter labels: the labels that the pods of each workload have in common. They decide which workloads the
    ///   objective selects.
    init(_ settings: SLOSettings, labels: [WorkloadID: Labels]) {
        self.init(
            name: settings.name,
            objective: AvailabilitySLO(
                availability: settings.availability,
                window: settings.window,
                countsPlanned: settings.maintenance == .counted
            ),
            matches: { settings.matches($0, labels: labels[$0, default: [:]]) }
        )
    }
}
