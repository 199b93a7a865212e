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

struct WorkOrderCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "order",
        abstract: "Create, sign and deliver orders for air-gapped sites.",
        discussion: """
            An order is a single file that rolls out a playbook to one or more sites, in stages, and has an expiration \
            date. At each site, `evenkeel agent` executes the order only if enough people have signed it.

              evenkeel order make upgrade.yaml --reports reports --file up.order
              evenkeel order show up.order
              evenkeel order sign up.order --key ~/.ssh/id_ed25519
              evenkeel order deliver up.order --reports reports --to orders
            """,
        subcommands: [
            WorkOrderMakeCommand.self, WorkOrderSignCommand.self, WorkOrderVerifyCommand.self,
            WorkOrderShowCommand.self, WorkOrderDeliverCommand.self,
        ]
    )
}

struct WorkOrderSignCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "sign",
        abstract: "Add your signature to an order.",
        discussion: """
            Signs with an SSH key. For a key in an SSH agent or on a hardware token, pass the public key file. \
            Multiple people can sign the same order.

              evenkeel order sign 42.order --key ~/.ssh/id_ed25519
            """
    )

    @Argument(help: "The order file.", completion: .file())
    var file: String

    @Option(
        name: .customLong("key"),
        help: "Path to your SSH key. Repeatable.",
        completion: .file()
    )
    var keys: [String]

    func run() async throws {
        try await CommandErrorHandler.reporting {
            var order = try WorkOrderFile(file)
            for key in keys.withoutRepeats { try await order.sign(with: key) }
            try order.write()
            Console.printResult("\(file): has \(order.text.signatures.count.counted("signature"))")
        }
    }
}

struct WorkOrderVerifyCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "verify",
        abstract: "Verify who has signed an order.",
        discussion: """
              evenkeel order verify 42.order --signers allowed_signers --approvals 2

            Exit codes: 0 enough signatures, 1 too few.
            """
    )

    @Argument(help: "The order file.", completion: .file())
    var file: String

    @Option(
        help: "The file of authorized signers, in the ALLOWED SIGNERS format of ssh-keygen(1).",
        completion: .file()
    )
    var signers: String

    @Option(help: ArgumentHelp("The number of signatures required.", valueName: "count"))
    var approvals = 1

    func run() async throws {
        try await CommandErrorHandler.reporting {
            let order = try WorkOrderFile(file)
            let names = try await WorkOrderSignatures.signers(of: order.text, as: .order, allowed: signers)
            let signersText = names.isEmpty ? "none of the allowed signers" : names.joined(separator: ", ")
            Console.printResult("\(file): signed by \(signersText)")
            if names.count < approvals {
                let doubt =
                    WorkOrderSignatures.patternSignerHint(about: names)
                    + WorkOrderSignatures.mistakeHint(inAllowed: signers)
                throw CommandError("\(file) has too few signatures (found \(names.count), need \(approvals))\(doubt)")
            }
        }
    }
}

struct WorkOrderShowCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "show",
        abstract: "Show the contents of an order, including every script that it runs.",
        discussion: """
              evenkeel order show up.order

            Once the sites have done a dry run of the order and reported their plans, this command can also write a \
            change request for each site:

              evenkeel order show up.order --reports reports --save requests
            """
    )

    @Argument(help: "The order file.", completion: .file())
    var file: String

    @OptionGroup var requests: OrderChangeRequestOptions

    func run() async throws {
        try await CommandErrorHandler.reporting {
            let source = try WorkOrderFile(file)
            if try await requests.write(for: source) { return }
            let order = source.order
            let sites = order.sites ?? []
            let action = ([order.action.rawValue] + (order.nodes ?? [])).joined(separator: " ")
            var lines = [
                sites.count > 1
                    ? "Order (action: \(action)) for \(sites.count.counted("site"))"
                    : "Order \(sites.first?.serial ?? order.serial) (action: \(action)) for \(sites.first?.name ?? "any site with cluster ID \(order.cluster)")"
            ]
            let plan = try order.plan.map { try ParsedPlanWithRawJSON(text: $0, named: file).plan }
            lines += try risks(of: order, plan)
            if let note = order.note { lines.append(note) }
            lines.append("Starting \(order.notBefore.map { "\($0)" } ?? "now"), \(order.validityText)")
            lines += sites.map { Self.line($0, of: source) }
            if let work = order.staged { lines += Self.lines(work) }
            if let note = order.incidentNote {
                lines.append(
                    "evenkeel history note " + note.arguments.map(ShellCommandFormatter.quoted).joined(separator: " ")
                )
            }
            if let plan { lines += Self.lines(plan) }
            if let standingOrder = order.standing {
                lines += ["In each window:", ""]
                lines += standingOrder.settings.split(separator: "\n").map { "    \($0)" } + [""]
                lines += try standingOrder.playbooks(named: file).flatMap { PlaybookSourceRenderer($0).lines }
            }
            for file in order.allFiles where file != order.newProgram {
                lines.append("File \(file.path), \(ByteCount.text(UInt64(file.bytes))), SHA-256 \(file.sha256)")
            }
            Console.printResult(lines.joined(separator: "\n"))
        }
    }

    private static func line(_ site: OrderRecipient, of file: WorkOrderFile) -> String {
        let order = file.order
        let place =
            "  \(order.staged == nil ? "" : "stage \(site.stage): ")\(site.name), order \(site.serial), cluster \(site.cluster)"
        if order.staged != nil { return "\(place); ID \(file.digest(at: site.name).prefix(10))" }
        guard order.action.hasTarget else { return place }
        let target =
            site.targetOrder.map { "the order with ID \($0.prefix(10))" } ?? site.targetRun
            ?? "all work started by earlier orders"
        return "\(place); applies to \(target)"
    }

    /// Lists the plan's waves and full playbook, for the user to review before signing. Nothing is left out, because
    /// the signature approves the whole plan.
    private static func lines(_ plan: Plan) -> [String] {
        let size = "\(plan.nodeAndMachineCount)" + (plan.waves.isEmpty ? "" : " in \(plan.waves.count.counted("wave"))")
        var lines = ["\(plan.request.title), \(size)"]
        if !plan.waves.isEmpty {
            lines.append("At most \(plan.policy.maxOut) of the nodes can be unavailable at once.")
        }
        for section in PlanExecutionOutline(plan).sections {
            lines += section.work.map { "  \($0.textWithVersion)" }
            lines += section.waves.map { "  wave \($0.number): \($0.nodes.joined(separator: ", "))" }
        }
        lines += plan.request.machines.map { "Machine \($0.name) has address \($0.address)." }
        return lines + (plan.playbook.map { PlaybookSourceRenderer($0).lines } ?? [])
    }

    private static func lines(_ work: StagedWork) -> [String] {
        let stops = work.through.isEmpty ? "" : ", through \(work.through.joined(separator: ", "))"
        return [
            "Work to run: \(work.title)\(stops), on \(work.selector.map { "nodes matching \($0)" } ?? "all nodes"). Each site creates its own plan.",
            work.maxOut.map { "At most \($0) of the nodes can be unavailable at once." }
                ?? "Each site's own limits apply.",
            "Each stage starts once all sites in earlier stages have been healthy for \(DurationFormatter.text(.seconds(work.waitSeconds))).",
            work.untested == .hold
                ? """
                A site does not start until each of its node types and updates has been tested at an earlier site.
                """
                : "A site starts even if it has a node type or an update that was not tested at an earlier site.",
            work.deskKey.map {
                """
                Sites start only after receiving a start signal signed with the key of the desk (the management \
                host): \($0)
                """
            }
                ?? """
                Anyone who can write to a site's directory can start the rollout there early, because the message that \
                tells a site to start is not signed.
                """,
        ] + PlaybookSourceRenderer(work.playbook).lines
    }

    /// What a signature approves beyond steps on nodes, the most dangerous first.
    private func risks(of order: WorkOrder, _ plan: Plan?) throws -> [String] {
        var lines: [String] = []
        if let program = order.newProgram {
            lines += [
                "THIS ORDER REPLACES THE AGENT BINARY. The new binary gets access to all of the site's keys, and also executes later orders:",
                "    \(program.path), \(ByteCount.text(UInt64(clamping: program.bytes))), SHA-256 \(program.sha256)",
                "    The new binary must send its first report within \(order.trialSeconds ?? WorkOrder.defaultTrialSeconds) seconds.",
            ]
        }
        let playbooks = try order.playbooks(named: file)
        for warning in playbooks.compactMap(\.operatorStepWarning) {
            lines += ["\(warning)", "The site will run this order only if its config sets `allowOperatorSteps: true`."]
        }
        let secrets = Set(playbooks.flatMap { $0.parsed?.secretInputs ?? [] }).sorted()
        if !secrets.isEmpty {
            lines.append("The order's scripts receive these site secrets: \(secrets.joined(separator: ", "))")
        }
        let files = tryOrLog { try order.siteFiles() } ?? ["see the `upload` entries below"]
        if !files.isEmpty {
            lines.append("The order uploads these site files to the nodes: \(files.joined(separator: ", "))")
        }
        if plan?.request.deletesNode == true { lines.append("The order deletes the Node object after the drain.") }
        for site in order.sites ?? [] { lines += (site.waivers ?? []).map { "Waived at \(site.name): \($0)" } }
        return lines
            + (plan?.policy.waivers.map { "\($0.text)" } ?? order.staged?.waivers ?? []).map {
                "The order waives \($0)"
            }
    }
}

extension WorkOrder.Action: ExpressibleByArgument {}
