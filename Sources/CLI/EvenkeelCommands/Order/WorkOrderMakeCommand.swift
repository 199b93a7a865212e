import ArgumentParser
import ClusterModel
import Config
import Execution
import Foundation
import Operations
import Planning
import RemoteAgent
import Support

struct WorkOrderMakeCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "make",
        abstract: "Writes an order for a site.",
        discussion: """
            The cluster ID and the next serial number come from the site's last report. Without a report, give \
            --cluster-id and --serial.

              evenkeel order make plan.json --reports reports/customer-a --file 42.order
              evenkeel order make --action pause \\
                --reports reports/customer-a --file 43.order

            The order names the SHA-256 digest of each file that the playbook uploads to the nodes. `evenkeel bundle` \
            packs the order with these files. `--action renew` replaces the program of the agent:

              evenkeel order make --action renew --program dist/evenkeel \\
                --reports reports/customer-a --file 44.order

            `--action maintain` lets the site run maintenance in each of its windows, until you revoke the order or \
            the --until date passes. Its file has `maintenance`, as for `evenkeel maintain`:

              evenkeel order make patches.yaml --action maintain \\
                --reports reports/customer-a --file 45.order
              evenkeel order make --action revoke \\
                --reports reports/customer-a --file 46.order
            """
    )

    @Argument(
        help: "The plan to carry out, from `evenkeel plan … --save FILE`; with --action maintain, a settings file.",
        completion: .file()
    )
    var plan: String?

    @Option(help: "run, pause, resume, abort, check, renew, maintain or revoke.")
    var action: WorkOrder.Action = .run

    @Option(name: .customLong("reports"), help: "The folder with the site's reports.")
    var site: String?

    @Option(
        help: "Accept only reports that are signed with the key that this file lists for the site.",
        completion: .file()
    )
    var signers: String?

    @Option(help: "The cluster ID, as shown in a report of the site.")
    var clusterID: String?

    @Option(help: "A number above that of the site's last order.")
    var serial: Int?

    @Option(help: "The earliest time at which the site may start, for example 2026-12-24T22:00:00Z.")
    var notBefore: String?

    @Option(
        name: .customLong("valid-for"),
        help: ArgumentHelp("How long the order is valid, for example 72h.", valueName: "time")
    )
    var valid = "168h"

    @Option(
        help: ArgumentHelp(
            "With --action maintain: when the standing order ends, for example 2027-06-30 or 2027-06-30T18:00Z.",
            valueName: "date"
        )
    )
    var until: String?

    @Option(
        help: "A new Evenkeel binary for the site. The site uses it for this order and all later ones.",
        completion: .file()
    )
    var program: String?

    @Option(help: "With --program: how soon the new binary must send a report, for example 10m.")
    var reportWithin: String?

    @Option(help: "The reason for the order, shown to the people at the site.")
    var note: String?

    @Option(name: [.customLong("file"), .customShort("o")], help: "The file to write.")
    var output: String

    func run() async throws {
        try await CommandErrorHandler.reporting {
            let order = try await order(at: MonotonicWallClock().now)
            try UserSpecifiedOutputFile(output).write(SignedDocument(order).fileContents)
            let isAlone = order.allFiles.isEmpty
            Console.printResult(
                "\(output): order \(order.serial), \(order.validityText).\n\nNext:  evenkeel order sign \(ShellCommandFormatter.quoted(output)) --key KEY"
                    + (isAlone
                        ? "" : "\n       evenkeel bundle \(ShellCommandFormatter.quoted(output)) --file FILE.bundle")
            )
        }
    }

    private func order(at now: Instant) async throws -> WorkOrder {
        let last = try await lastReport(at: now)
        let (cluster, serial) = try clusterAndSerial(after: last)
        let (start, end) = try validity(at: now)
        let source = action == .maintain ? nil : try planSource()
        var order = WorkOrder(
            serial: serial,
            action: action,
            cluster: cluster,
            notBefore: start,
            notAfter: end,
            plan: source?.text,
            files: try source.flatMap(attachments),
            note: note
        )
        if action == .maintain { order.standing = try standingOrder() }
        let playbooks = try order.standing?.playbooks(named: output) ?? [source?.plan.playbook].compactMap(\.self)
        if playbooks.contains(where: { $0.operatorStepWarning != nil }) {
            Console.printNote("evenkeel: steps run on the agent's computer: the site needs `allowOperatorSteps: true`")
        }
        if let end = try endOfStandingOrder(after: max(now, start ?? now)) { order.setExpiry(at: end) }
        let program = try programFile()
        if action == .renew { order.files = program.map { [$0] } } else { order.program = program }
        order.trialSeconds = try trialSeconds()
        do { try order.validateContent() } catch {
            throw CommandError(
                "the site would refuse this order, which \(error): keep it below the playbook's folder, or name it by its absolute path"
            )
        }
        if let refusal = try last?.limits?.refusal(of: order) {
            throw CommandError("the site would refuse this order, which \(refusal)")
        }
        return order
    }

    /// Returns the nodes in a snapshot file, to check a node selector against them. An unreadable file is only a
    /// warning, because the remote agent checks the selector again.
    private static func nodes(inSnapshot file: String) -> [Node] {
        do { return try Cluster(snapshots: [file], startsFirst: false).nodes } catch {
            Console.printNote("evenkeel: the selector is not checked against a snapshot that cannot be read: \(error)")
            return []
        }
    }

    private func standingOrder() throws -> RecurringWorkOrder {
        let standing = try RecurringWorkOrder(file: try inputFile("settings.yaml"))
        let snapshots = site.map(RemoteSiteReportFolder.snapshots(in:)) ?? []
        try standing.rejectAnonymousLabels { word in
            snapshots.contains { file in
                Self.nodes(inSnapshot: file).flatMap(\.labels).contains {
                    RecurringWorkOrder.words(in: "\($0.key)=\($0.value)").contains(word)
                }
            }
        }
        for path in try standing.requiredSiteFiles() {
            Console.printNote("evenkeel: a standing order carries no files: the site must have \(path)")
        }
        return standing
    }

    private func endOfStandingOrder(after start: Instant) throws -> Instant? {
        guard let until else { return nil }
        guard action == .maintain else { throw CommandError("--until: needs --action maintain", code: .usage) }
        guard let end = Instant(deadline: until) else {
            throw CommandError(
                "--until \(until): is not a date: write it as 2027-06-30 or 2027-06-30T18:00Z",
                code: .usage
            )
        }
        guard end > start else {
            throw CommandError("--until \(until): is before the order can begin: name a later date", code: .usage)
        }
        return end
    }

    private func lastReport(at now: Instant) async throws -> RemoteSiteReport? {
        guard let site else {
            if signers != nil { throw CommandError("--signers: needs --reports", code: .usage) }
            return nil
        }
        let found = try await RemoteSiteReportFolder(ofSiteIn: site, signers: signers, now: now)
        try found.requireSignatures()
        guard let report = found.latest(now: now) else {
            throw CommandError("\(site): has no report of a site: give --cluster-id and --serial")
        }
        return report
    }

    /// Returns the target cluster and serial number of a new work order. They come from the options, or from the remote
    /// agent's last report.
    private func clusterAndSerial(after last: RemoteSiteReport?) throws -> (cluster: String, serial: Int) {
        guard let cluster = clusterID ?? last?.identity, let serial = serial ?? last.map({ $0.serial + 1 }) else {
            throw CommandError(
                "name the site's reports with --reports, or give --cluster-id and --serial",
                code: .usage
            )
        }
        return (cluster, serial)
    }

    private func validity(at now: Instant) throws -> (start: Instant?, end: Instant) {
        guard let length = DurationSyntax.parse(valid), length > .zero else {
            throw CommandError("--valid-for \(valid): is not a duration: write it as 72h, up to 8760h", code: .usage)
        }
        let start = try notBefore.map { text in
            guard let start = Instant(typed: text) else {
                throw CommandError(
                    "--not-before \(text): is not a time: write it as 2026-12-24T22:00:00Z",
                    code: .usage
                )
            }
            return start
        }
        return (start, max(now, start ?? now) + length)
    }

    /// Returns the files that the playbook uploads, to send them to the remote agent. A file that is missing here must
    /// already exist on the agent's computer.
    private func attachments(of source: ParsedPlanWithRawJSON) throws -> [WorkOrderAttachment]? {
        let carried = try PlaybookFilesToUpload(of: source.plan, in: source.plan.playbook?.uploadFolder ?? ".") {
            Console.printNote("warning: \($0)")
        }
        let files = try carried.paths.compactMap { path -> WorkOrderAttachment? in
            let location = carried.localPath(of: path)
            if FileManager.default.fileExists(atPath: location) { return try readAttachment(path, at: location) }
            Console.printNote("evenkeel: \(location) is not on this machine: the site must have it")
            return nil
        }
        return files.isEmpty ? nil : files
    }

    private func programFile() throws -> WorkOrderAttachment? {
        guard let program else {
            if action == .renew { throw CommandError("name the new program with --program FILE", code: .usage) }
            return nil
        }
        guard [.run, .renew].contains(action) else {
            throw CommandError("--program: needs a plan or --action renew", code: .usage)
        }
        let path = URL(fileURLWithPath: program).standardizedFileURL.path
        return try readAttachment(path, at: path)
    }

    /// Reads a file for the remote agent. Prints a note first if the file is large, because reading takes time.
    private func readAttachment(_ path: String, at location: String) throws -> WorkOrderAttachment {
        let size = tryOrLog { try FileManager.default.attributesOfItem(atPath: location) }?[.size] as? UInt64 ?? 0
        if size > 100 << 20 { Console.printNote("evenkeel: reading \(location) (\(ByteCount.text(size)))") }
        return try WorkOrderAttachment(path: path, at: location)
    }

    private func trialSeconds() throws -> Int? {
        guard let reportWithin else { return nil }
        if program == nil { throw CommandError("--report-within: needs --program", code: .usage) }
        guard let length = DurationSyntax.parse(reportWithin), length >= .seconds(1) else {
            throw CommandError(
                "--report-within \(reportWithin): is not a duration: write it as 10m, up to 8760h",
                code: .usage
            )
        }
        return Int(length.components.seconds)
    }

    private func inputFile(_ example: String) throws -> String {
        guard let plan else { throw CommandError("name the file: evenkeel order make \(example) …", code: .usage) }
        return plan
    }

    private func planSource() throws -> ParsedPlanWithRawJSON? {
        guard action == .run else {
            if plan != nil { throw CommandError("--action \(action.rawValue): takes no plan", code: .usage) }
            return nil
        }
        let plan = try inputFile("plan.json")
        let source = try ParsedPlanWithRawJSON.read(plan)
        if source.plan.playbook == nil {
            throw CommandError("\(plan): has no playbook: plan again with --playbook FILE")
        }
        return source
    }
}
