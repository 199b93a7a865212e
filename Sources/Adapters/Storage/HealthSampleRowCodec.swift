import ClusterModel
import GRDB
import Rollout

/// Converts health samples to and from database rows. Each field has its own column instead of being stored as JSON,
/// because there are many samples.
enum HealthSampleRowCodec {
    static let insertion = """
        INSERT INTO samples (run, at, kind, subject, healthy, wanted, workloads, observed) VALUES (?, ?, ?, ?, ?, ?, ?, ?)
        """

    static func arguments(_ sample: RunHealthSample, run: String) -> StatementArguments {
        let (kind, subject) = names(sample.subject)
        // A comma is a safe separator: kinds and names never contain one.
        let workloads = sample.workloads.map(\.description).joined(separator: ",")
        return [
            run, sample.at.milliseconds, kind, subject, sample.healthy, sample.wanted, workloads, sample.observed,
        ]
    }

    /// Decodes a database row into a health sample. Nil if the object names in the row cannot be parsed.
    static func sample(_ row: Row) -> RunHealthSample? {
        guard let subject = subject(kind: row["kind"], name: row["subject"]) else { return nil }
        let names = (row["workloads"] as String).split(separator: ",")
        let workloads = names.compactMap { WorkloadID($0) }
        guard workloads.count == names.count else { return nil }
        return RunHealthSample(
            at: Instant(milliseconds: row["at"]),
            subject: subject,
            healthy: row["healthy"],
            wanted: row["wanted"],
            workloads: workloads,
            observed: row["observed"]
        )
    }

    private static func names(_ subject: RunHealthSample.SampledObjectID) -> (String, String) {
        switch subject {
        case .workload(let id): ("workload", id.description)
        case .budget(let id): ("budget", id.description)
        }
    }

    private static func subject(kind: String, name: String) -> RunHealthSample.SampledObjectID? {
        switch kind {
        case "workload": WorkloadID(name).map { .workload($0) }
        case "budget": BudgetID(name).map { .budget($0) }
        default: nil
        }
    }
}
