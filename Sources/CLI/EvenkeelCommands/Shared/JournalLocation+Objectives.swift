import Availability
import ClusterModel
import Config
import Foundation
import Reporting
import Storage
import Support

/// What was promised to those who use the workloads.
extension JournalLocation {
    /// Every objective, with the workloads that it is for.
    func objectives(of settings: Settings) async throws -> [NamedObjective] {
        let labels = try await observations()?.labels() ?? [:]
        return settings.objectives.map { NamedObjective($0, labels: labels) }
    }

    /// Those of the file; where it promises nothing, what runs and watchers noted of the site's own.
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

    private func observations() throws -> ObservationDatabase? {
        try ObservationDatabase.openForReading(path: ObservationDatabase.path(beside: try file()))
    }
}

extension NamedObjective {
    /// - Parameter labels: what the pods of each workload have in common.
    init(_ settings: ObjectiveSettings, labels: [WorkloadID: Labels]) {
        self.init(
            name: settings.name,
            objective: AvailabilityObjective(
                availability: settings.availability,
                window: settings.window,
                countsPlanned: settings.maintenance == .counted
            ),
            matches: { settings.matches($0, labels: labels[$0, default: [:]]) }
        )
    }
}
