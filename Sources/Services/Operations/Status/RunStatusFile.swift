import ClusterModel
package import Execution
import Foundation
import Storage
package import Support

/// The current status of a run, which the run's process writes to the state folder. This file is needed because the
/// journal does not record what the run is waiting for.
package struct RunStatusFile: Codable {
    private static let name = "standing.json"
    private static let writeInterval: Duration = .seconds(1)

    private var process: Int
    private var status: RunStatus

    /// Reads the status file next to the journal. Nil unless the process with the PID `process` has written it.
    package static func read(beside journal: String, of process: Int) -> RunStatus? {
        let data = FileManager.default.contents(atPath: StateFolder.folder(of: journal) + "/" + name)
        let live = data.flatMap { data in
            tryOrLog { try JSONDecoder().decode(WithStoredMessages<Self>.self, from: data).value }
        }
        return live?.process == process ? live?.status : nil
    }

    /// Writes the latest status, at most once a second. Errors are ignored, because the run does not depend on this
    /// file.
    package static func publish(_ statuses: AsyncStream<RunStatus>, beside journal: String, time: any WallClock) async {
        let process = Int(ProcessInfo.processInfo.processIdentifier)
        for await status in statuses {
            if let data = tryOrLog({
                try JSONEncoder().encode(WithStoredMessages(Self(process: process, status: status)))
            }) {
                tryOrLog { try StateFolder.write(data, as: name, beside: journal) }
            }
            try? await time.sleep(until: time.now + writeInterval)
        }
        tryOrLog { try FileManager.default.removeItem(atPath: StateFolder.folder(of: journal) + "/" + name) }
    }

    private enum CodingKeys: String, CodingKey {
        case process
        case status = "standing"
    }
}
