import ClusterModel
import Config
import Execution
import Foundation
import Reporting
import Rollout
import Support

extension SiteAgent {
    func status() async throws -> AgentCommandRunner.RunStatusOutput? { try await program.status() }

    /// Each report is a commit in a repository, so one without news is sent only this often.
    private static let commitInterval = Duration.seconds(1800)

    /// Kept in a folder until it has gone out: a network that is away costs nothing.
    ///
    /// It replaces the report before, unless that one has something that the desk still needs.
    func sendReport(_ record: inout AgentState) async throws {
        let outbox = "\(folder)/outbox"
        try FileManager.default.createDirectory(atPath: outbox, withIntermediateDirectories: true)
        let status = try await status()
        var report = try await currentReport(status, record)
        let hasHalted = status?.state == "halted" && record.lastSnapshotRun != status?.marker
        if cluster.hasSnapshots, cluster.connectionError == nil, hasHalted || record.needsSnapshot == true {
            record.lastReportDigests = nil
            try await takeSnapshot(of: status, for: record.reportNumber + 1, to: outbox, &record)
        } else if !cluster.hasSnapshots, record.needsSnapshot == true {
            report.notes = ["no snapshot, as only Kubernetes has them: make plans at the site"]
            record.needsSnapshot = nil
        }
        (report.failures, report.findings) = (record.failures ?? [], record.findings)
        let digests = try LastAgentReportHashes(report)
        if !isRepetition(digests, of: record.lastReportDigests) {
            if digests.historyDigest != record.lastReportDigests?.historyDigest { record.reportNumber += 1 }
            (report.number, record.lastReportDigests) = (record.reportNumber, digests)
            var text = try SignedDocument(report)
            if let key = settings.key { text = try await AgentOrderSignatures.sign(text, as: .report, with: key) }
            let file = URL(fileURLWithPath: "\(outbox)/\(Self.paddedNumber(record.reportNumber)).json")
            try text.fileContents.write(to: file, options: .atomic)
        }
        (record.failures, record.findings) = (nil, nil)
        try record.write(to: recordFile)
        try await deliver(from: outbox)
    }

    private func isRepetition(_ digests: LastAgentReportHashes, of last: LastAgentReportHashes?) -> Bool {
        guard settings.isRepository, let last, last.contentDigest == digests.contentDigest else { return false }
        return (.zero..<Self.commitInterval).contains(digests.at.since(last.at))
    }

    private func currentReport(
        _ status: AgentCommandRunner.RunStatusOutput?,
        _ record: AgentState
    ) async throws -> SiteReport {
        var report = SiteReport(
            site: site,
            number: record.reportNumber,
            at: time.now,
            release: release,
            clusterName: cluster.name,
            identity: cluster.identity,
            serial: record.serial
        )
        (report.unsigned, report.fetchError) = (record.unsigned, record.fetchError)
        (report.certificateExpiry, report.clusterError) = (cluster.certificateExpiry, cluster.connectionError)
        let standing = standingOrder
        (report.standingOrderSerial, report.standingOrderExpiry) = (standing?.serial, standing?.until)
        report.revocation = record.revocation
        report.availability = try await availability()
        let files = ScheduledMaintenanceStateFiles(in: program.stateFolder)
        let windows = tryOrLog { try files.readRecord() }
        report.maintenance = windows.map(MaintenanceStatusReport.init)
        report.maintenance?.failure = record.maintenanceFailure
        let deadMachineNotices = DeadMachineController.undeliveredNotices(in: files)
        if deadMachineNotices > 0 {
            report.maintenance = report.maintenance ?? MaintenanceStatusReport()
            report.maintenance?.undeliveredNotices += deadMachineNotices
        }
        report.run = status.map { Self.runReport($0, pause: windows?.pause) }
        return report
    }

    /// - Parameter pause: a person's pause of a run that was waiting, which the run's own record does not have.
    private static func runReport(
        _ status: AgentCommandRunner.RunStatusOutput,
        pause: MaintenanceRecord.IdleRunPauseRequest?
    ) -> SiteReport.Run {
        var run = SiteReport.Run(
            run: status.run,
            state: status.state,
            reason: status.reason,
            nodesDone: status.nodesDone,
            nodesTotal: status.nodesTotal
        )
        run.nodesCordoned = status.nodes.count(where: \.cordoned)
        (run.stoppedBy, run.maintenance) = (status.stoppedBy, status.terms?.maintenance)
        if pause?.run == status.run, run.stoppedBy != nil { (run.stoppedBy, run.reason) = ("person", "it was paused") }
        return run
    }

    /// A new plan needs the cluster as it is now.
    ///
    /// Where that fails, the report says why. Only an order asks again.
    ///
    /// - Parameter report: the number of the report that it belongs to.
    private func takeSnapshot(
        of status: AgentCommandRunner.RunStatusOutput?,
        for report: Int,
        to outbox: String,
        _ record: inout AgentState
    ) async throws {
        let names = ["--anonymous", "--names", "\(folder)/\(Self.namesPrefix)\(report).tsv"]
        let file = "\(outbox)/\(Self.paddedNumber(report))\(SiteReportFolder.snapshotSuffix)"
        let arguments = ["snapshot", "--file", file] + names + program.clusterOptions
        if let failure = try await program.run(arguments).failure {
            // It was ended with this process: the next one takes the snapshot.
            if Task.isCancelled { return }
            record.addFailure("snapshot", failure)
        }
        (record.lastSnapshotRun, record.needsSnapshot) = (status?.marker, nil)
    }

    /// Of the files that say which names a snapshot does not have. They stay here, for plans that are made from it.
    static let namesPrefix = "names-"

    /// Reports go first: a snapshot is far larger, and one that the other side does not take must hold up no report.
    private func deliver(from outbox: String) async throws {
        let all = try FileManager.default.contentsOfDirectory(atPath: outbox).sorted()
        for fileName in all.filter({ $0.hasSuffix(".json") }) + all.filter({ !$0.hasSuffix(".json") }) {
            let file = URL(fileURLWithPath: "\(outbox)/\(fileName)")
            try await transport.deliver(try Data(contentsOf: file), as: "\(site)/\(fileName)")
            try FileManager.default.removeItem(at: file)
        }
    }

    /// So that reports sort by their names.
    private static func paddedNumber(_ report: Int) -> String {
        String(repeating: "0", count: max(0, 8 - String(report).count)) + "\(report)"
    }

    // MARK: Availability

    /// What users have had, over the last thirty days, without a name of theirs; nil where nobody has watched.
    ///
    /// Reckoned once an hour, as it reads everything that was seen.
    private func availability() async throws -> SiteReport.AvailabilitySummary? {
        let file = "\(folder)/service.json"
        let url = URL(fileURLWithPath: file)
        if let data = FileManager.default.contents(atPath: file),
            let cached = tryOrLog({ try JSONDecoder().decode(SiteReport.AvailabilitySummary.self, from: data) }),
            (.zero ..< .seconds(3600)).contains(time.now.since(cached.at))
        {
            return cached
        }
        let watched = ["journal.sqlite", "observations.sqlite"].map { "\(program.stateFolder)/\($0)" }
        guard watched.contains(where: FileManager.default.fileExists) else { return nil }
        let arguments = ["report", "--last", "30d", "--output", "json"] + program.reportOptions
        let text = try await program.run(arguments).output
        guard let report = tryOrLog({ try JSONDecoder().decode(PeriodReport.self, from: Data(text.utf8)) }) else {
            return nil
        }
        var service = SiteReport.AvailabilitySummary(
            at: time.now,
            availability: report.totals.availability,
            objectives: report.objectives.map {
                SiteReport.ObjectiveResult(target: $0.target, availability: $0.availability, isMet: $0.isMet)
            }
        )
        service.coverage = report.totals.coverage
        // There may be data soon, and where there is none it takes no time to look for it.
        if service.availability != nil { try JSONEncoder().encode(service).write(to: url, options: .atomic) }
        return service
    }
}
