import ClusterModel
import Config
import Execution
import Foundation
import Operations
import Orders
import Reporting
import Rollout
import Scheduler
import Support

extension RemoteSiteAgent {
    func status() async throws -> RunStatusReport? { try await maintenance.operations.status() }

    var outbox: String { "\(folder)/outbox" }

    /// The minimum interval between two reports with the same content, if reports go to a Git repository. Each report
    /// creates a commit there.
    private static let commitInterval = Duration.seconds(1800)
    private static let maxReportedOrders = 10
    private static let (maxLogLines, maxLogLineLength) = (200, 600)

    /// Writes a status report to the outbox folder, and delivers it. The report stays there until it is delivered, so a
    /// network outage loses nothing.
    func sendReport(_ record: inout PersistedAgentState) async throws {
        try FileManager.default.createDirectory(atPath: outbox, withIntermediateDirectories: true)
        let status = try await status()
        try await recordStagedRun(status, &record)
        try await checkHealthAfterStagedOrders(status, &record)
        do {
            try await updateFacts(status, &record)
            try await writeMonthlyReports(to: outbox, status, &record)
        } catch  where !Task.isCancelled { note("evenkeel: cannot write the monthly report: \(error)") }
        var report = try await currentReport(status, record)
        let hasHalted = status?.state == .halted && record.lastSnapshotRun != status?.marker
        if cluster.hasSnapshots, cluster.connectionError == nil, hasHalted || record.needsSnapshot == true {
            record.lastReportDigests = nil
            try await takeSnapshot(of: status, for: record.reportNumber + 1, to: outbox, &record)
        } else if !cluster.hasSnapshots, record.needsSnapshot == true {
            report.notes = [
                "this cluster does not run Kubernetes, so the agent cannot export its state for remote planning; run `evenkeel plan` at the site"
            ]
            record.needsSnapshot = nil
        }
        (report.failures, report.findings) = (record.failures ?? [], record.findings)
        let digests = try LastAgentReportHashes(report)
        if !isRepetition(digests, of: record.lastReportDigests) {
            if digests.historyDigest != record.lastReportDigests?.historyDigest { record.reportNumber += 1 }
            (report.number, record.lastReportDigests) = (record.reportNumber, digests)
            let text = try await signed(report)
            let file = URL(fileURLWithPath: "\(outbox)/\(Self.paddedNumber(record.reportNumber)).json")
            try text.fileContents.write(to: file, options: .atomic)
        }
        (record.failures, record.findings) = (nil, nil)
        try record.write(to: recordFile)
        try await deliver(from: outbox)
    }

    func signed(_ report: some Encodable) async throws -> SignedDocument {
        let text = try SignedDocument(report)
        if let key = settings.reportSigningKey {
            return try await WorkOrderSignatures.sign(text, as: .report, with: key)
        }
        let file = "\(folder)/report.key"
        let isNew = try GeneratedKey.createIfMissing(file)
        guard let key = GeneratedKey(file: file) else {
            // An unsigned report tells the desk more than none, and the desk notices if it has pinned a key.
            note(
                """
                evenkeel: cannot sign the report, because the key \(file) cannot be read: restore the file, or set \
                `orders.key`
                """
            )
            return text
        }
        let signed = try key.signing(text, as: .report)
        if isNew, let fingerprint = await WorkOrderSignatures.key(signingReport: signed) {
            note("evenkeel: signing reports with the new key \(fingerprint)")
        }
        return signed
    }

    private func isRepetition(_ digests: LastAgentReportHashes, of last: LastAgentReportHashes?) -> Bool {
        guard settings.isRepository, let last, last.contentDigest == digests.contentDigest else { return false }
        return (.zero..<min(Self.commitInterval, settings.silentAfter / 4)).contains(digests.at.since(last.at))
    }

    private func currentReport(
        _ status: RunStatusReport?,
        _ record: PersistedAgentState
    ) async throws -> RemoteSiteReport {
        var report = RemoteSiteReport(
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
        let present = tryOrLog { try maintenance.settings() }
        report.limits = SiteLimits(present?.remoteAgent ?? settings)
        report.rules = SiteOrderRules(settings, allowsOperatorSteps: present?.allowOperatorSteps == true, now: time.now)
        report.nextWindow = present.flatMap { settings in
            tryOrLog { try MaintenanceWindowSchedule(settings, from: time.now) }
        }.flatMap { SiteWindow($0, now: time.now) }
        report.acceptedOrders = record.acceptedOrders
        (report.facts, report.silentAfterSeconds) = (record.facts, Int(settings.silentAfter.components.seconds))
        // The failure of an expired order must not keep the site red for ever.
        let staged = record.stagedOrders.filter { time.now < $0.notAfter || !$0.progress.needsPerson }
        report.stagedOrders =
            staged.isEmpty
            ? nil
            : staged.sorted { $0.madeAt < $1.madeAt }.suffix(Self.maxReportedOrders).map(
                \.progress
            )
        report.revocation = record.revocation
        report.availability = try await availability()
        let files = MaintenanceStateFiles(in: program.stateFolder)
        let windows = tryOrLog { try files.readRecord() }
        report.maintenance = windows.map(AgentScheduledMaintenanceStatus.init)
        report.maintenance?.failure = record.maintenanceFailure
        let deadMachineNotices = DeadMachineController.undeliveredNotices(in: files)
        if deadMachineNotices > 0 {
            report.maintenance = report.maintenance ?? AgentScheduledMaintenanceStatus()
            report.maintenance?.undeliveredNotices += deadMachineNotices
        }
        report.run = status.map { Self.runReport($0, pause: windows?.pause) }
        if let status, status.stoppedBy != nil { report.run?.failedNodes = await failedNodes(of: status) }
        return report
    }

    /// The journal and the logs have no secrets, because the run has masked them.
    private func failedNodes(of status: RunStatusReport) async -> [RemoteSiteReport.FailedNode]? {
        let failures = status.failures
        let tasks = (status.tasks ?? []).map(\.summary).filter { $0.state == .failed }
        var nodes: [RemoteSiteReport.FailedNode] = []
        for name in (failures.keys.sorted() + tasks.map(\.name)).prefix(Self.maxReportedObstacles) {
            var node = RemoteSiteReport.FailedNode(name: name)
            node.canBeUndone =
                status.suspectSteps?.nodes.contains { $0.name == name && $0.reasonNotToUndo == nil } == true
            if settings.sendsLogs {
                node.failure = failures[name] ?? tasks.first { $0.name == name }?.reason
                let log = await tryOrLog {
                    try await program.run(["logs"] + program.stateOptions + ["--", name]).output
                }
                node.log = log?.split(whereSeparator: \.isNewline).suffix(Self.maxLogLines).map {
                    String($0.prefix(Self.maxLogLineLength))
                }
            }
            nodes.append(node)
        }
        return nodes.isEmpty ? nil : nodes
    }

    /// Converts the last run's status to the report's format.
    ///
    /// - Parameter pause: a user's request to pause. `status` does not show it if the run had already stopped.
    private static func runReport(
        _ status: RunStatusReport,
        pause: UnattendedMaintenanceState.PendingPauseRequest?
    ) -> RemoteSiteReport.Run {
        var run = RemoteSiteReport.Run(
            run: status.run,
            state: status.state,
            reason: status.reason,
            nodesDone: status.nodesDone,
            nodesTotal: status.nodesTotal
        )
        run.nodesCordoned = status.nodes.count(where: \.cordoned)
        (run.stoppedBy, run.maintenance) = (status.stoppedBy, status.terms?.maintenance)
        if pause?.run == status.run, run.stoppedBy != nil {
            (run.stoppedBy, run.reason) = (.person, "the run was paused")
        }
        return run
    }

    /// Takes an anonymized cluster snapshot, so that people outside the site can make a new plan. A failure is
    /// reported, and not retried automatically.
    private func takeSnapshot(
        of status: RunStatusReport?,
        for report: Int,
        to outbox: String,
        _ record: inout PersistedAgentState
    ) async throws {
        let names = ["--anonymous", "--names", "\(folder)/\(Self.nameMapFilePrefix)\(report).tsv"]
        let file = "\(outbox)/\(Self.paddedNumber(report))\(SiteFileNames.snapshotSuffix)"
        let arguments = ["snapshot", "--file", file] + names + program.clusterOptions
        if let failure = try await program.run(arguments).failure {
            // The agent is shutting down, so leave the cluster snapshot to the next agent process.
            if Task.isCancelled { return }
            record.addFailure("snapshot", LocalizableMessage(failure))
        }
        (record.lastSnapshotRun, record.needsSnapshot) = (status?.marker, nil)
    }

    /// The prefix of the files that map anonymized names to real names. These files never leave the site.
    static let nameMapFilePrefix = "names-"

    /// Delivers reports before snapshots. A snapshot is much larger, and must not block reports if the receiver rejects
    /// it.
    private func deliver(from outbox: String) async throws {
        let all = try FileManager.default.contentsOfDirectory(atPath: outbox).sorted()
        for fileName in all.filter({ $0.hasSuffix(".json") }) + all.filter({ !$0.hasSuffix(".json") }) {
            let file = URL(fileURLWithPath: "\(outbox)/\(fileName)")
            try await transport.deliver(try Data(contentsOf: file), as: "\(site)/\(fileName)")
            try FileManager.default.removeItem(at: file)
        }
    }

    /// Pads the number with zeros, so that the file names sort in order.
    private static func paddedNumber(_ report: Int) -> String {
        String(repeating: "0", count: max(0, 8 - String(report).count)) + "\(report)"
    }

    // MARK: Availability

    /// The availability of the workloads in the last 30 days, without workload names. Nil if nothing was monitored.
    ///
    /// The result is cached for an hour, because computing it reads all recorded health data.
    private func availability() async throws -> RemoteSiteReport.AvailabilitySummary? {
        let file = "\(folder)/availability.json"
        let url = URL(fileURLWithPath: file)
        if let data = FileManager.default.contents(atPath: file),
            let cached = tryOrLog({ try JSONDecoder().decode(RemoteSiteReport.AvailabilitySummary.self, from: data) }),
            (.zero ..< .seconds(3600)).contains(time.now.since(cached.at))
        {
            return cached
        }
        guard let report = try await maintenance.operations.report(onLast: .seconds(30 * 86_400)) else { return nil }
        var service = RemoteSiteReport.AvailabilitySummary(
            at: time.now,
            availability: report.headline.measured.availability,
            objectives: report.objectives.map {
                RemoteSiteReport.SLOResult(target: $0.target, availability: $0.outcome.availability, isMet: $0.isMet)
            }
        )
        service.coverage = report.headline.coverage
        // Cache the result only if it has availability data. Data might arrive soon, and an empty result is fast to
        // compute.
        if report.totals.availability != nil { try JSONEncoder().encode(service).write(to: url, options: .atomic) }
        return service
    }
}
