import ClusterModel
import Execution
import Foundation
import LibCrypto
import Rollout

extension CurrentUser {
    /// Returns the holder name for Evenkeel's Lease: the user's name, plus a short hash of the host name and the
    /// journal path.
    package static func holder(journal file: String) -> String {
        let path = URL(fileURLWithPath: file).standardizedFileURL.path
        let tail = SHA256.digest(of: "\(ProcessInfo.processInfo.hostName) \(path)".utf8).prefix(4).hexadecimal
        return "\(name) \(tail)"
    }
}

extension RunMetadata {
    /// Creates the record of a new run.
    ///
    /// - Parameter cluster: the name of the cluster in the record.
    init(of source: ParsedPlanWithRawJSON, cluster: String, at now: Instant) {
        let tail = SHA256.digest(of: "\(now)\(source.text)\(CurrentUser.processID)".utf8).prefix(3).hexadecimal
        let moment = "\(now)".prefix(19).filter { $0.isNumber }
        self.init(
            id: "run-\(moment)-\(tail)",
            startedAt: now,
            startedBy: CurrentUser.name,
            cluster: cluster,
            plan: source.text
        )
    }
}

extension RunStartOrResumeRecord {
    /// Describes the current Evenkeel process for the run's journal.
    ///
    /// - Parameter release: the version of Evenkeel.
    init(
        on run: RunMetadata,
        steps: [String: [String]],
        inputs: [String: String],
        files: [String: String]?,
        release: String
    ) {
        self.init(
            user: CurrentUser.name,
            process: CurrentUser.processID,
            release: release,
            plan: ParsedPlanWithRawJSON.digest(of: run.plan),
            steps: PlaybookStepsForNodeGroup.lists(of: steps),
            inputs: inputs,
            files: files
        )
    }
}
