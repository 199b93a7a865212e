import ClusterModel
import Execution
import Foundation
import LibCrypto
import Rollout

extension CurrentUser {
    /// Who holds the lease: this machine with this journal.
    static func holder(journal file: String) -> String {
        let path = URL(fileURLWithPath: file).standardizedFileURL.path
        let tail = SHA256.digest(of: "\(ProcessInfo.processInfo.hostName) \(path)".utf8).prefix(4).hexadecimal
        return "\(name) \(tail)"
    }
}

extension RunRecord {
    /// A new run of a plan.
    ///
    /// - Parameter cluster: the name that it is recorded under.
    init(of source: LoadedPlan, cluster: String, at now: Instant) {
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

extension RunSession {
    /// What the journal says of this process.
    ///
    /// - Parameter release: of this program.
    init(
        on run: RunRecord,
        steps: [String: [String]],
        inputs: [String: String],
        files: [String: String]?,
        release: String
    ) {
        self.init(
            user: CurrentUser.name,
            process: CurrentUser.processID,
            release: release,
            plan: LoadedPlan.digest(of: run.plan),
            steps: PlaybookStepNamesForNodes.lists(of: steps),
            inputs: inputs,
            files: files
        )
    }
}
