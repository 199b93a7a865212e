import ClusterModel
import Execution
import Orders
import Rollout

/// Adds the state of recurring maintenance to a remote site's status, from the site's last report.
extension RemoteSiteStatus {
    /// The status shows a problem after this many maintenance windows in a row have finished no node.
    private static let maxWindowsWithoutProgress = 2

    mutating func addStandingOrder(of report: RemoteSiteReport, now: Instant) {
        if let revocation = report.revocation {
            notes.append(
                "standing order \(revocation.standingOrderSerial) was revoked by order \(revocation.revokeOrderSerial)"
            )
        }
        guard let standing = report.standingOrderSerial else { return }
        guard let until = report.standingOrderExpiry else {
            return notes.append("standing order \(standing) is in effect")
        }
        notes.append(
            until <= now
                ? "standing order \(standing) expired at \(until)"
                : "standing order \(standing) is in effect until \(until)"
        )
    }

    mutating func addMaintenance(of report: RemoteSiteReport) {
        maintenance = report.maintenance
        guard let maintenance else { return }
        for entry in maintenance.entries {
            addLastWindow(of: entry, run: report.run)
            guard let reason = entry.blockedReason else { continue }
            let text: LocalizableMessage =
                "\(entry.name) cannot proceed, although its maintenance window is open. Reason: \(reason)"
            if entry.isPaused || report.run?.state == .running { waiting.append(text) } else { problems.append(text) }
        }
        // Do not list the same problem twice. A fetch error or an unreachable cluster is already in the list of
        // problems.
        if let failure = maintenance.failure, report.fetchError == nil, report.clusterError == nil,
            !maintenance.entries.contains(where: { $0.blockedReason == failure })
        {
            problems.append("scheduled maintenance cannot start: \(failure)")
        }
        if maintenance.undeliveredNotices > 0 {
            problems.append("the agent has undelivered hook notifications (\(maintenance.undeliveredNotices) pending)")
        }
    }

    private mutating func addLastWindow(
        of entry: AgentScheduledMaintenanceStatus.ScheduleStatus,
        run: RemoteSiteReport.Run?
    ) {
        guard let outcome = entry.outcome else { return }
        // Parse the result of the maintenance window. A newer Evenkeel version might report a result that this version
        // does not know. Such a result is shown as a problem.
        let result = MaintenanceWindowOutcome.CompletionStatus(rawValue: outcome)
        let success: LocalizableMessage = entry.lastSuccess.map { "\($0)" } ?? "never"
        let text: LocalizableMessage =
            """
            scheduled maintenance \(entry.name) (last result: \(result?.text ?? LocalizableMessage(outcome)); last \
            success: \(success))
            """
        guard result?.needsAttention ?? true else { return notes.append(text) }
        let willContinue = run?.maintenance == entry.name && (run?.stoppedBy == .window || run?.state == .running)
        if result == .partlyDone, willContinue, entry.windowsWithoutProgress < Self.maxWindowsWithoutProgress {
            waiting.append(text)
        } else {
            problems.append(entry.reason.map { "\(text); reason: \($0)" } ?? text)
        }
    }
}
