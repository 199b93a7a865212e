import ArgumentParser
import Campaigns
import ClusterModel
import Execution
import Foundation
import Orders
import Planning
import Playbooks
import Ports
import Records
import Reporting
import Screens
import Terminal

struct OrderCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "order",
        abstract: "Writes and signs orders for a closed site.",
        discussion: """
            An order is one file: a plan with its playbook, for one cluster, with a serial number and an end. `evenkeel agent` \
            at the site follows it if enough people have signed it.

              evenkeel order make plan.json --reports reports/customer-a --file 42.order
              evenkeel order sign 42.order --key ~/.ssh/id_ed25519
              evenkeel order show 42.order
            """,
        subcommands: [OrderMake.self, OrderSign.self, OrderVerify.self, OrderShow.self]
    )
}

struct OrderMake: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "make",
        abstract: "Writes an order for a site.",
        discussion: """
            The site's last report tells its cluster and the next serial number. Without one, give both yourself.

              evenkeel order make plan.json --reports reports/customer-a --file 42.order
              evenkeel order make --action pause \\
                --reports reports/customer-a --file 43.order

            The order names the SHA-256 digest of each file that the playbook brings to the nodes. `evenkeel bundle` puts the \
            files beside it. `--action renew` replaces the program of the agent:

              evenkeel order make --action renew --program dist/evenkeel \\
                --reports reports/customer-a --file 44.order

            `--action maintain` lets the site do a maintenance in each of its windows, until you revoke that. Its file has \
            `maintenance`, as for `evenkeel maintain`:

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
    var action: Order.Action = .run

    @Option(name: .customLong("reports"), help: "The folder with the site's reports.")
    var site: String?

    @Option(help: "The cluster's identity, as a report of the site has it.")
    var clusterID: String?

    @Option(help: "A number above that of the site's last order.")
    var serial: Int?

    @Option(help: "From when on the site may begin, for example 2026-12-24T22:00:00Z.")
    var notBefore: String?

    @Option(
        name: .customLong("valid-for"),
        help: ArgumentHelp("How long the order is valid, for example 72h.", valueName: "time")
    )
    var valid = "168h"

    @Option(
        help: "The release of Evenkeel that the site is to use from now on, for this order first.",
        completion: .file()
    )
    var program: String?

    @Option(help: "With --program: the time in which it must report, for example 10m.")
    var reportWithin: String?

    @Option(help: "Why, for the people at the site.")
    var note: String?

    @Option(name: [.customLong("file"), .customShort("o")], help: "The file to write.")
    var output: String

    func run() async throws {
        try await Failures.reporting {
            let order = try order(at: SystemTime().now)
            try ChosenFile(output).write(SignedText(order).file)
            let isAlone = order.carried.isEmpty
            Console.result(
                "\(output): order \(order.serial), valid until \(order.notAfter).\n\nNext:  evenkeel order sign \(ShellWords.quoted(output)) --key KEY"
                    + (isAlone ? "" : "\n       evenkeel bundle \(ShellWords.quoted(output)) --file FILE.bundle")
            )
        }
    }

    private func order(at now: Instant) throws -> Order {
        let (cluster, serial) = try addressee(at: now)
        let (start, end) = try validity(at: now)
        let source = action == .maintain ? nil : try planSource()
        var order = Order(
            serial: serial,
            action: action,
            cluster: cluster,
            notBefore: start,
            notAfter: end,
            plan: source?.text,
            files: try source.flatMap(files),
            note: note
        )
        if action == .maintain { order.standing = try StandingOrder(file: try givenFile("settings.yaml")) }
        let program = try programFile()
        if action == .renew { order.files = program.map { [$0] } } else { order.program = program }
        order.trialSeconds = try trialSeconds()
        return order
    }

    /// The cluster, and the order's number there.
    private func addressee(at now: Instant) throws -> (cluster: String, serial: Int) {
        let last = try site.flatMap { folder -> SiteReport? in
            guard let report = SiteReports.latest(in: folder, now: now) else {
                throw CommandFailure("\(folder): has no report of a site: give --cluster-id and --serial")
            }
            return report
        }
        guard let cluster = clusterID ?? last?.identity, let serial = serial ?? last.map({ $0.serial + 1 }) else {
            throw CommandFailure(
                "name the site's reports with --reports, or give --cluster-id and --serial",
                code: .usage
            )
        }
        return (cluster, serial)
    }

    private func validity(at now: Instant) throws -> (start: Instant?, end: Instant) {
        guard let length = DurationText.parse(valid), length > .zero else {
            throw CommandFailure("--valid-for \(valid): is no duration: write it as 72h, up to 8760h", code: .usage)
        }
        let start = try notBefore.map { text in
            guard let start = Instant(text: text) else {
                throw CommandFailure(
                    "--not-before \(text): is no time: write it as 2026-12-24T22:00:00Z",
                    code: .usage
                )
            }
            return start
        }
        return (start, max(now, start ?? now) + length)
    }

    /// What the playbook brings to the nodes. What is not here must be at the site.
    private func files(of source: PlanSource) throws -> [OrderedFile]? {
        let carried = try CarriedFiles(of: source.plan, in: source.plan.playbook?.uploadFolder ?? ".")
        let files = try carried.paths.compactMap { path -> OrderedFile? in
            let place = carried.place(of: path)
            if FileManager.default.fileExists(atPath: place) { return try read(path, at: place) }
            Console.note("evenkeel: \(place) is not on this machine: the site must have it")
            return nil
        }
        return files.isEmpty ? nil : files
    }

    private func programFile() throws -> OrderedFile? {
        guard let program else {
            if action == .renew { throw CommandFailure("name the new program with --program FILE", code: .usage) }
            return nil
        }
        guard [.run, .renew].contains(action) else {
            throw CommandFailure("--program: needs a plan or --action renew", code: .usage)
        }
        let path = URL(fileURLWithPath: program).standardizedFileURL.path
        return try read(path, at: path)
    }

    /// Gigabytes take their time.
    private func read(_ path: String, at place: String) throws -> OrderedFile {
        let size = (try? FileManager.default.attributesOfItem(atPath: place))?[.size] as? UInt64 ?? 0
        if size > 100 << 20 { Console.note("evenkeel: reading \(place) (\(ByteCount.text(size)))") }
        return try OrderedFile(path: path, at: place)
    }

    private func trialSeconds() throws -> Int? {
        guard let reportWithin else { return nil }
        if program == nil { throw CommandFailure("--report-within: needs --program", code: .usage) }
        guard let length = DurationText.parse(reportWithin), length >= .seconds(1) else {
            throw CommandFailure(
                "--report-within \(reportWithin): is no duration: write it as 10m, up to 8760h",
                code: .usage
            )
        }
        return Int(length.components.seconds)
    }

    private func givenFile(_ example: String) throws -> String {
        guard let plan else { throw CommandFailure("name the file: evenkeel order make \(example) …", code: .usage) }
        return plan
    }

    private func planSource() throws -> PlanSource? {
        guard action == .run else {
            if plan != nil { throw CommandFailure("--action \(action.rawValue): takes no plan", code: .usage) }
            return nil
        }
        let plan = try givenFile("plan.json")
        let source = try PlanSource.read(plan)
        if source.plan.playbook == nil {
            throw CommandFailure("\(plan): has no playbook: plan again with --playbook FILE")
        }
        return source
    }
}

struct OrderSign: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "sign",
        abstract: "Adds your signature to an order.",
        discussion: """
            Uses an SSH key, also one in an agent or on a hardware token (name its public half then). Several people can sign \
            the same file.

              evenkeel order sign 42.order --key ~/.ssh/id_ed25519
            """
    )

    @Argument(help: "The order.", completion: .file())
    var file: String

    @Option(help: "The file of your SSH key.", completion: .file())
    var key: String

    func run() async throws {
        try await Failures.reporting {
            var order = try OrderFile(file)
            _ = try order.order()
            order.text = try await OrderSignatures.sign(order.text, as: .order, with: key)
            try order.write()
            Console.result("\(file): has \(order.text.signatures.count.counted("signature"))")
        }
    }
}

struct OrderVerify: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "verify",
        abstract: "Says who has signed an order.",
        discussion: """
              evenkeel order verify 42.order --signers allowed_signers --approvals 2

            Exit codes: 0 enough people have signed, 1 not enough.
            """
    )

    @Argument(help: "The order.", completion: .file())
    var file: String

    @Option(help: "Who may sign, as ssh-keygen(1) has it under ALLOWED SIGNERS.", completion: .file())
    var signers: String

    @Option(help: ArgumentHelp("So many of them must have signed.", valueName: "count"))
    var approvals = 1

    func run() async throws {
        try await Failures.reporting {
            let order = try OrderFile(file)
            _ = try order.order()
            let names = try await OrderSignatures.signers(of: order.text, as: .order, allowed: signers)
            let words = names.isEmpty ? "nobody who may" : names.joined(separator: ", ")
            Console.result("\(file): signed by \(words)")
            if names.count < approvals {
                let doubt = OrderSignatures.doubt(about: names)
                throw CommandFailure("\(file): \(names.count) of \(approvals) signatures\(doubt)")
            }
        }
    }
}

struct OrderShow: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "show",
        abstract: "Shows what an order says, with every script that it runs.",
        discussion: "  evenkeel order show 42.order"
    )

    @Argument(help: "The order.", completion: .file())
    var file: String

    func run() async throws {
        try await Failures.reporting {
            let order = try OrderFile(file).order()
            var lines = ["Order \(order.serial): \(order.action.rawValue), for cluster \(order.cluster)"]
            if let note = order.note { lines.append(note) }
            lines.append("Valid from \(order.notBefore.map { "\($0)" } ?? "now") until \(order.notAfter)")
            if let text = order.plan {
                let plan = try PlanSource(text: text, named: file).plan
                lines += Self.lines(plan)
            }
            if let standing = order.standing {
                lines += ["In each window, until it is revoked:", ""]
                lines += standing.settings.split(separator: "\n").map { "    \($0)" } + [""]
                lines += try standing.playbooks(named: file).flatMap { PlaybookListing($0).lines }
            }
            for file in order.carried {
                lines.append("File \(file.path), \(ByteCount.text(UInt64(file.bytes))), SHA-256 \(file.sha256)")
            }
            Console.result(lines.joined(separator: "\n"))
        }
    }

    /// Whoever signs the order signs all of this.
    private static func lines(_ plan: Plan) -> [String] {
        let size = "\(plan.nodes.count.counted("node")) in \(plan.waves.count.counted("wave"))"
        var lines = ["\(plan.campaign.title), \(size)"]
        lines += plan.waves.map { "  wave \($0.number): \($0.nodes.joined(separator: ", "))" }
        guard let playbook = plan.playbook else { return lines }
        return lines + PlaybookListing(playbook).lines
    }
}

extension Order.Action: ExpressibleByArgument {}
