import ArgumentParser
import ClusterModel
import Config
import Desk
import Execution
import Foundation
import Operations
import Orders
import PlanModel
import Reporting
import Support

struct WorkOrderMakeCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "make",
        abstract: "Create an order for one or more sites.",
        discussion: """
            The YAML file specifies a playbook and lists the sites in `stages`. Each site makes its own plan. Cluster \
            IDs and serial numbers are taken from the latest reports.

              evenkeel order make upgrade.yaml --reports reports --file up.order

            `pause`, `resume`, `abort`, `skip` and `undo` act on the specified order. Pass a single site's directory \
            to limit them to that site:

              evenkeel order make up.order --action pause --reports reports \\
                --file stop.order
              evenkeel order make up.order --action skip --node worker-7 \\
                --reports reports/customer-a --file skip.order

            A single-site order can also carry a saved plan. If you have no report, pass --cluster-id and --serial.

              evenkeel order make plan.json --reports reports/customer-a --file 42.order

            The order records the SHA-256 digest of each file that the playbook uploads to the nodes. `evenkeel \
            bundle` packs the order with these files. `--action renew` replaces the agent binary, if the site sets \
            `orders.allowPrograms: true`:

              evenkeel order make --action renew --program dist/evenkeel \\
                --reports reports/customer-a --file 44.order

            `--action maintain` lets the site run maintenance in each of its windows, until you revoke the order or \
            the --until date passes. The file contains a `maintenance` section, as for `evenkeel maintain`:

              evenkeel order make patches.yaml --action maintain \\
                --reports reports/customer-a --file 45.order
              evenkeel order make --action revoke \\
                --reports reports/customer-a --file 46.order
            """
    )

    @Argument(
        help: """
            One of: a YAML file that defines rollout stages, recurring maintenance or an incident note; an existing \
            order to act on; or a plan saved with `evenkeel plan … --save FILE`.
            """,
        completion: .file()
    )
    var plan: String?

    @Option(help: "One of: run, pause, resume, abort, skip, undo, check, renew, maintain, revoke, note.")
    var action: WorkOrder.Action = .run

    @Option(name: .customLong("node"), help: "With --action skip or undo: the node to act on. Repeatable.")
    var nodes: [String] = []

    @Option(name: .customLong("reports"), help: "The reports directory of one site, or of all sites.")
    var site: String?

    @Option(
        help: "A file that lists each site's signing key. Reports not signed with the listed key are rejected.",
        completion: .file()
    )
    var signers: String?

    @Option(help: "The cluster ID, as shown in the site's reports.")
    var clusterID: String?

    @Option(help: "The serial number. Must be higher than that of the site's last order.")
    var serial: Int?

    @Option(help: "The earliest start time, for example 2027-03-13T22:00:00Z.")
    var notBefore: String?

    @Option(
        name: .customLong("valid-for"),
        help: ArgumentHelp(
            """
            How long the order is valid, for example 72h. Defaults to 168h per stage, plus the wait period between \
            stages.
            """,
            valueName: "time"
        )
    )
    var valid: String?

    @Option(
        help: ArgumentHelp(
            "With --action maintain: when the standing order expires, as YYYY-MM-DD or YYYY-MM-DDT18:00Z.",
            valueName: "date"
        )
    )
    var until: String?

    @Option(
        help: "A new Evenkeel binary for the site to use for this and all later orders.",
        completion: .file()
    )
    var program: String?

    @Option(
        help: """
            How long a site has to report back after installing the binary given with --program, for example 10m. If \
            it misses the deadline, it reverts to the previous binary.
            """
    )
    var reportWithin: String?

    @Option(help: "The reason for the order, shown to staff at each of its sites.")
    var note: String?

    @Option(name: [.customLong("file"), .customShort("o")], help: "The file to write.")
    var output: String

    @OptionGroup var desk: DeskOptions

    static let defaultValidity = Duration.seconds(7 * 86_400)

    private func checkNodeOptions() throws {
        if action.needsNodes, nodes.isEmpty || site == nil {
            throw CommandError("--action \(action.rawValue) requires --node and --reports", code: .usage)
        }
        if !action.needsNodes, !nodes.isEmpty {
            throw CommandError("--node requires --action skip or undo", code: .usage)
        }
    }

    func run() async throws {
        try await CommandErrorHandler.reporting {
            try checkNodeOptions()
            let now = MonotonicWallClock().now
            let allSites = try await reportsOfAllSites(at: now)
            let reports = allSites.isEmpty ? [try await lastReport(at: now)].compactMap(\.self) : allSites
            let order = try order(for: reports, isGroup: !allSites.isEmpty, at: now)
            let recipients = reports.filter { report in order.sites?.contains { $0.name == report.site } == true }
            try check(order, against: recipients)
            try WorkOrderFile(order, salt: Self.randomBytes(), path: output).write()
            let name = order.sites.map {
                $0.count == 1 ? "order \(order.serial) for \($0[0].name)" : "an order for \($0.count.counted("site"))"
            }
            let next = nextCommands(for: order, isGroup: !allSites.isEmpty).joined(separator: "\n       ")
            Console.printResult(
                "\(output): \(name ?? "order \(order.serial)"), \(order.validityText).\n\nNext:  \(next)"
            )
        }
    }

    private func nextCommands(for order: WorkOrder, isGroup: Bool) -> [String] {
        let file = ShellCommandFormatter.quoted(output)
        let sign = "evenkeel order sign \(file) --key KEY"
        guard let site else {
            return [sign] + (order.allFiles.isEmpty ? [] : ["evenkeel bundle \(file) --file FILE.bundle"])
        }
        let folder = isGroup ? site : NSString(string: site).deletingLastPathComponent
        let options =
            ["--reports", folder.isEmpty ? "." : folder, "--to", "orders"]
            + (desk.state.map { ["--state-dir", $0] } ?? [])
            + (order.staged == nil ? [] : ["--dry-run"])
        return [
            sign, "evenkeel order deliver \(file) \(options.map(ShellCommandFormatter.quoted).joined(separator: " "))",
        ]
    }

    private func order(for reports: [RemoteSiteReport], isGroup: Bool, at now: Instant) throws -> WorkOrder {
        let (cluster, serial) = try clusterAndSerial(after: reports.first)
        let (start, end) = try validity(at: now)
        let hasStages =
            action == .run
            && (isGroup || !reports.isEmpty && [".yaml", ".yml"].contains { plan?.hasSuffix($0) == true })
        let hasOtherFile = [.maintain, .note].contains(action) || hasStages || action.hasTarget && !reports.isEmpty
        let source = hasOtherFile ? nil : try planSource()
        var order = WorkOrder(
            serial: serial,
            action: action,
            cluster: cluster,
            notBefore: start,
            notAfter: end,
            plan: source?.text,
            files: try source.flatMap(attachments(of:)),
            note: note
        )
        if action == .maintain { order.standing = try standingOrder() }
        if action == .note { order.attach(try incidentNote()) }
        if let end = try endOfStandingOrder(after: max(now, start ?? now)) { order.setExpiry(at: end) }
        order.nodes = nodes.isEmpty ? nil : nodes
        if !reports.isEmpty { try address(&order, toSitesOf: reports, isGroup: isGroup, at: now) }
        let program = try programFile()
        if action == .renew { order.files = program.map { [$0] } } else { order.program = program }
        order.trialSeconds = try trialSeconds()
        return order
    }

    private func check(_ order: WorkOrder, against recipients: [RemoteSiteReport]) throws {
        if try order.hasOperatorSteps {
            Console.printNote(
                "evenkeel: this order runs steps on the agent's host, so the site must set `allowOperatorSteps: true`"
            )
        }
        do { try order.validateContent() } catch {
            throw CommandError(
                "the site would reject this order because \(error). Keep the file under the playbook's directory, or use an absolute path"
            )
        }
        for report in recipients {
            if let refusal = try report.limits?.refusal(of: order) {
                throw CommandError(
                    """
                    \(recipients.count == 1 ? "the site" : report.site) would reject this order, because \(refusal)
                    """
                )
            }
            if order.staged != nil, let problem = report.nextWindow?.problem(forOrderUntil: order.notAfter) {
                Console.printNote("evenkeel: warning: \(report.site): \(problem)")
            }
            // One such site must not keep the order from the others, and `order deliver` holds its copy back.
            if let refusal = report.refusalOfOlderAgent(order) {
                Console.printNote("evenkeel: warning: \(report.site): \(refusal)")
            }
        }
    }

    /// Returns the nodes in a snapshot file, to check a node selector against them. An unreadable file is only a
    /// warning, because the remote agent checks the selector again.
    private static func nodes(inSnapshot file: String) -> [Node] {
        do { return try Cluster(snapshots: [file], startFirst: .off).nodes } catch {
            Console.printNote(
                """
                evenkeel: warning: the node selector was not checked, because the site's snapshot could not be read (\(error))
                """
            )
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
            Console.printNote(
                "evenkeel: a standing order cannot carry files; make sure that \(path) exists at the site"
            )
        }
        return standing
    }

    private func endOfStandingOrder(after start: Instant) throws -> Instant? {
        guard let until else { return nil }
        guard action == .maintain else { throw CommandError("--until requires --action maintain", code: .usage) }
        guard let end = Instant(deadline: until) else {
            throw CommandError(
                "--until '\(until)' is not a valid date: use a value such as \(TypedTime.examples)",
                code: .usage
            )
        }
        guard end > start else {
            throw CommandError(
                "--until \(until) is before the order's earliest start time: use a later date",
                code: .usage
            )
        }
        return end
    }

    private func lastReport(at now: Instant) async throws -> RemoteSiteReport? {
        guard let site else {
            if signers != nil { throw CommandError("--signers: needs --reports", code: .usage) }
            return nil
        }
        guard let report = try await readReports(in: site, isOneSite: true, at: now).latest(now: now) else {
            throw CommandError(
                """
                cannot identify the site, because \(site) contains no report from it. Fetch a report, or pass the \
                cluster's ID with --cluster-id and the order's serial number with --serial
                """
            )
        }
        return report
    }

    /// Returns the target cluster and serial number of a new work order. They come from the options, or from the remote
    /// agent's last report.
    private func clusterAndSerial(after last: RemoteSiteReport?) throws -> (cluster: String, serial: Int) {
        guard let cluster = clusterID ?? last?.identity, let serial = serial ?? last.map({ $0.serial + 1 }) else {
            throw CommandError(
                "specify the site's reports with --reports, or pass --cluster-id and --serial",
                code: .usage
            )
        }
        return (cluster, serial)
    }

    private func validity(at now: Instant) throws -> (start: Instant?, end: Instant) {
        guard let length = valid.map({ DurationSyntax.parse($0) }) ?? Self.defaultValidity else {
            throw CommandError(
                "--valid-for '\(valid ?? "")' is not a valid duration: use a value such as 72h, up to 8760h",
                code: .usage
            )
        }
        let start = try notBefore.map { text in
            guard let start = TypedTime(text)?.start(in: .current) else {
                throw CommandError(
                    "--not-before '\(text)' is not a valid time: use a value such as \(TypedTime.examples)",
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
        return try attachments(carried)
    }

    func attachments(_ carried: PlaybookFilesToUpload) throws -> [WorkOrderAttachment]? {
        let files = try carried.paths.compactMap { path -> WorkOrderAttachment? in
            let location = carried.localPath(of: path)
            if FileManager.default.fileExists(atPath: location) { return try readAttachment(path, at: location) }
            Console.printNote(
                """
                evenkeel: \(location) was not found on this host and is not included in the order; make sure that it \
                exists at the site
                """
            )
            return nil
        }
        return files.isEmpty ? nil : files
    }

    private func programFile() throws -> WorkOrderAttachment? {
        guard let program else {
            if action == .renew {
                throw CommandError(
                    "--action renew replaces the site's evenkeel binary; pass the new one with --program FILE",
                    code: .usage
                )
            }
            return nil
        }
        guard [.run, .renew].contains(action) else {
            throw CommandError("--program can be used only with --action run or --action renew", code: .usage)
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
        guard let length = DurationSyntax.parse(reportWithin) else {
            throw CommandError(
                "--report-within '\(reportWithin)' is not a valid duration: use a value such as 10m, up to 8760h",
                code: .usage
            )
        }
        return Int(length.components.seconds)
    }

    static func text(of file: String) throws -> String {
        guard let data = try UserSpecifiedFileReader.contents(of: file) else {
            throw CommandError("\(file): no such file")
        }
        return try TextFileDecoder.decode(data, of: file)
    }

    private func incidentNote() throws -> IncidentNoteSettings {
        let file = try inputFile("note.yaml")
        let note = try IncidentNoteSettings.load(file: file, text: Self.text(of: file))
        if IncidentID(note.incident) == nil {
            throw CommandError(
                "\(file): '\(note.incident)' is not an incident ID; copy the ID from the report's appendix"
            )
        }
        do { _ = try HistoryNoteCommand.parse(note.arguments) } catch {
            throw CommandError("\(file): \(HistoryNoteCommand.message(for: error))")
        }
        return note
    }

    func inputFile(_ example: String) throws -> String {
        guard let plan else {
            throw CommandError(
                "no input file given: specify one, as in `evenkeel order make \(example) …`",
                code: .usage
            )
        }
        return plan
    }

    private func planSource() throws -> ParsedPlanWithRawJSON? {
        guard action == .run else {
            if plan != nil { throw CommandError("--action \(action.rawValue) does not take a plan", code: .usage) }
            return nil
        }
        let plan = try inputFile("plan.json")
        let source = try ParsedPlanWithRawJSON.read(plan)
        if source.plan.playbook == nil {
            throw CommandError("\(plan) has no playbook: plan again with --playbook FILE")
        }
        return source
    }
}
