import Support
import Yams

extension Settings {
    private struct SLOAndReportSettingsYAML: Encodable {
        struct SLOEntry: Encodable {
            var workload: String
            var selector: String?
            var availability: String
            var window: String
            var maintenance: String
            var appliesTo: String?
            var name: String?
        }

        struct CustomerAndContract: Encodable {
            var customer: String?
            var contract: String?
            var vendor: String?
        }

        var objectives: [SLOEntry]
        var report: CustomerAndContract
    }

    /// The SLOs and the report settings as YAML, to be stored next to the recorded availability data. Nil if there are
    /// none.
    package var reportSettingsYAML: String? {
        if objectives.isEmpty, report == ReportSettings() { return nil }
        let document = SLOAndReportSettingsYAML(
            objectives: objectives.map {
                SLOAndReportSettingsYAML.SLOEntry(
                    workload: $0.workload.description,
                    selector: $0.selectorText,
                    // Round to remove floating-point noise.
                    availability: "\(($0.availability * 100_000_000).rounded() / 1_000_000)%",
                    window: "\($0.window.components.seconds / 86_400)d",
                    maintenance: $0.maintenance.rawValue,
                    appliesTo: $0.appliesTo == .average ? nil : $0.appliesTo.rawValue,
                    name: $0.displayName
                )
            },
            report: SLOAndReportSettingsYAML.CustomerAndContract(
                customer: report.customer,
                contract: report.contract,
                vendor: report.vendor
            )
        )
        return tryOrLog { try YAMLEncoder().encode(document) }
    }
}
