import ClusterModel
import Config
import Execution
import Foundation
import Operations
import Rollout
import Support

extension ClusterOptions {
    private static let freezeCheckInterval = Duration.seconds(2)

    /// Reports the freezes of the settings file whenever that file changes. A run can wait for weeks, and a freeze that is
    /// written meanwhile must hold it too.
    func watchFreezes(time: any WallClock, _ report: ([MaintenanceFreeze]) async -> Void) async throws {
        let path = config ?? PracticeEnvironment.defaultSettingsFile
        var lastVersion: [Int] = []
        while true {
            try await time.sleep(until: time.now + Self.freezeCheckInterval)
            var file = stat()
            // A pipe can be read only once.
            guard stat(path, &file) == 0, file.st_mode & S_IFMT == S_IFREG else { continue }
            let version = [file.st_mtim.tv_sec, file.st_mtim.tv_nsec, file.st_size]
            if version == lastVersion { continue }
            lastVersion = version
            if let calendar = tryOrLog({
                try MaintenanceWindowSchedule([], freezes: settings().freezes, from: time.now)
            }) {
                await report(calendar.freezes)
            }
        }
    }
}
