import Foundation
import Operations
import Simulation
import Support

/// A demo that reboots the hosts of a Docker Swarm one after another. It uses real Docker engines and real SSH, all on
/// the local computer.
struct SwarmDemo {
    let runOptions: [String]

    func run() async throws {
        let path = (ProcessInfo.processInfo.environment["PATH"] ?? "").split(separator: ":").map(String.init)
        if let obstacle = LocalSwarmCluster.reasonCannotRun(user: geteuid(), path: path + ["/usr/sbin", "/sbin"]) {
            throw CommandError("cannot run the Swarm demo because \(obstacle)")
        }
        let folder = try DemoTemporaryDirectory()
        defer { folder.remove() }
        try LocalSwarmCluster.write(to: folder.root)
        let tour = [folder.path("tour.sh"), RunningProgram.path] + runOptions
        try await withThrowingTaskGroup(of: Void.self) { group in
            defer { group.cancelAll() }
            group.addTask { try await DemoCommand.throwOnSignal(keeping: nil) }
            group.addTask {
                let arguments = ["run", "--workers", "1", "--"] + tour
                if try await !DemoSubprocess.runInTerminal(folder.path("swarm.sh"), arguments, in: folder.root) {
                    throw CommandError("the demo ended early: see the output above")
                }
            }
            try await group.next()
        }
    }
}
