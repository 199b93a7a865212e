import ClusterModel
import Execution
import Foundation
import Storage
import Support

/// How a run stands at this moment, which its process leaves in the state folder: what is waited for is in no journal.
struct RunStatusFile: Codable {
    private static let name = "standing.json"
    private static let writeInterval: Duration = .seconds(1)

    private var process: Int
    private var status: RunStatus

    /// - Parameters:
    ///   - journal: the file of the run's record.
    ///   - process: the one that is at work. What an earlier one has left is passed over.
    static func read(beside journal: String, of process: Int) -> RunStatus? {
        let data = FileManager.default.contents(atPath: StateFolder.folder(of: journal) + "/" + name)
        let live = data.flatMap { data in tryOrLog { try JSONDecoder().decode(RunStatusFile.self, from: data) } }
        return live?.process == process ? live?.status : nil
    }

    /// Writes down the latest of the standings, once a second at most. The run is as good without it, so a failure is none of
    /// the run's.
    static func publish(_ statuses: AsyncStream<RunStatus>, beside journal: String, time: any WallClock) async {
        let process = Int(ProcessInfo.processInfo.processIdentifier)
        for await status in statuses {
            if let data = tryOrLog({ try JSONEncoder().encode(RunStatusFile(process: process, status: status)) }) {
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
