import ClusterModel
import Execution

/// What a site's last report says of its standing order and its windows.
extension SiteStatus {
    /// A run that does no node in this many windows in a row will not end by waiting.
    private static let maxWindowsWithoutProgress = 2

    mutating func addStandingOrder(of report: SiteReport, now: Instant) {
        if let revocation = report.revocation {
            notes.append(
                "its standing order \(revocation.standingOrderSerial) was revoked by order \(revocation.revokeOrderSerial)"
            )
        }
        guard let standing = report.standingOrderSerial else { return }
        guard let until = report.standingOrderExpiry else {
            return notes.append("it maintains itself by order \(standing)")
        }
        notes.append(
            until <= now
                ? "its standing order \(standing) has ended at \(until)"
                : "it maintains itself by order \(standing) until \(until)"
        )
    }

    mutating func addMaintenance(of report: SiteReport) {
        maintenance = report.maintenance
        guard let maintenance else { return }
        for entry in maintenance.entries {
            addLastWindow(of: entry, run: report.run)
            guard let reason = entry.blockedReason else { continue }
            let text = "\(entry.name): its window is open, but \(reason)"
            if entry.isPaused || report.run?.state == "running" { waiting.append(text) } else { problems.append(text) }
        }
        // A site that gets no orders, or cannot reach its cluster, has said so already.
        if let failure = maintenance.failure, report.fetchError == nil, report.clusterError == nil,
            !maintenance.entries.contains(where: { $0.blockedReason == failure })
        {
            problems.append("its maintenance cannot start: \(failure)")
        }
        if maintenance.undeliveredNotices > 0 {
            problems.append("notices that no hook has taken yet: \(maintenance.undeliveredNotices)")
        }
    }

    private mutating func addLastWindow(of entry: MaintenanceStatusReport.Entry, run: SiteReport.Run?) {
        guard let outcome = entry.outcome else { return }
        // An outcome that only a newer release knows is no success.
        let result = MaintenanceWindowOutcome.Result(rawValue: outcome)
        let success = entry.lastSuccess.map { "\($0)" } ?? "never"
        let text = "\(entry.name): last window: \(result?.text ?? outcome); last success: \(success)"
        guard result?.needsAttention ?? true else { return notes.append(text) }
        let willContinue = run?.maintenance == entry.name && (run?.stoppedBy == "window" || run?.state == "running")
        if result == .partlyDone, willContinue, entry.windowsWithoutProgress < Self.maxWindowsWithoutProgress {
            waiting.append(text)
        } else {
            problems.append(entry.reason.map { "\(text); reason: \($0)" } ?? text)
        }
    }
}
