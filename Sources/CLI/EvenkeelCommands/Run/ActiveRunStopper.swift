import Execution
import Foundation
import Operations
import Storage
import Support

/// Asks the process that executes a run on this computer to halt safely.
struct ActiveRunStopper {
    let process: Int
    private let journal: String

    /// Nil if no process is executing a run of this journal.
    init?(journal: String) {
        guard let process = RunLock.holderProcessID(journal: journal) else { return nil }
        (self.process, self.journal) = (process, journal)
    }

    func requestStop(by user: String) throws {
        try MaintenanceStateFiles(in: StateFolder.folder(of: journal)).requestPause(by: user)
        guard kill(pid_t(process), SIGTERM) == 0 else {
            throw CommandError("cannot signal process \(process): \(String(cString: strerror(errno)))")
        }
    }

    /// One line for each playbook step that the run waits for, with the command that ends the step.
    func unfinishedSteps(_ commands: SuggestedCommands) -> [String] {
        let status = RunStatusFile.read(beside: journal, of: process)
        return UnfinishedStepsMessage.lines(status, commands, at: MonotonicWallClock().now)
    }

    func waitUntilStopped() async throws {
        while RunLock.holderProcessID(journal: journal) == process {
            try await ContinuousClock().sleep(for: .milliseconds(200))
        }
    }
}
