package import ClusterModel
package import Orders
import Support

/// Puts a signed order into the folders of its sites, and keeps the desk's record of it.
package struct OrderDelivery {
    private let file: WorkOrderFile
    private let folders: OrderFolders
    private let desk: DeskFolder
    private let now: Instant
    private var record = DeskRecord()
    private var statuses: [String: RemoteSiteStatus] = [:]
    /// Why the desk's record cannot be read or written.
    package private(set) var recordProblem: String?
    /// The files that could not be written. One bad folder must not keep a stop from the other sites.
    package private(set) var writeErrors: [String] = []
    private var keysByText: [SignedDocument: Set<String>] = [:]

    package init(_ file: WorkOrderFile, to folder: String, desk: DeskFolder, now: Instant) {
        (self.file, folders, self.desk, self.now) = (file, OrderFolders(root: folder), desk, now)
    }

    // MARK: Orders without stages

    /// Delivers an order to all its sites. A stop also takes back the permissions to start.
    package mutating func deliverToAll(_ all: [RemoteSiteStatus]) async throws -> [OrderReceipt] {
        let sites = try recipients(among: all)
        let lock = begin(all)
        let isStop = file.order.action.isStopOrder
        var (receipts, written) = ([OrderReceipt](), [String]())
        for site in sites {
            let (digest, status) = (file.digest(at: site.name), statuses[site.name])
            var refusal = await refusal(at: site)
            if !isStop, record[site].delivered["\(site.serial)"] ?? digest != digest {
                refusal = refusal ?? "its serial number is already in use. Create the order again to get a new number"
            }
            let receipt = OrderReceipt(file, at: site, status, refusal: refusal)
            receipts.append(receipt)
            // The desk follows a stop that one allowed person has signed. A hold is always safe.
            let hasSigner = await signerCount(of: file.text(for: site.name), at: site) > 0
            if case .wouldBeRefused = receipt.state, !(isStop && hasSigner) { continue }
            record.remember(file.order.part(of: site), digest: digest, at: site)
            written.append(site.name)
        }
        save()
        if file.order.action.stopsRun { put(record.holdsOfStops(now: now)) }
        for site in written { write(for: site) { [file] in try $0.put(file, for: site) } }
        _ = consume lock
        return receipts
    }

    /// An order made with `--cluster-id` names only the ID of its cluster, which cloned clusters share.
    private func recipients(among all: [RemoteSiteStatus]) throws -> [OrderRecipient] {
        let order = file.order
        if let sites = order.sites { return sites }
        let names = all.filter { $0.identity == order.cluster }.map(\.site)
        guard let name = names.first else {
            throw UserError(
                """
                no report was found for cluster \(order.cluster); point --reports at the directory that holds its \
                site's reports
                """
            )
        }
        guard names.count == 1 else {
            throw UserError(
                "\(file.path) does not specify a site, and several sites (\(names.joined(separator: ", "))) share the "
                    + "cluster ID \(order.cluster): recreate the order with --reports pointing to the intended site's "
                    + "reports"
            )
        }
        return [OrderRecipient(name: name, cluster: order.cluster, serial: order.serial)]
    }

    // MARK: Orders with stages

    /// Delivers a staged order to the sites that may start, and tells all its sites whether they may.
    ///
    /// - Parameter postponements: for some sites, the time before which they must not start.
    package mutating func deliverNextStage(
        _ all: [RemoteSiteStatus],
        isDryRun: Bool,
        postponements: [String: Instant]
    ) async throws -> StageDecision {
        let (sites, deskKey) = (file.order.sites ?? [], file.order.staged?.deskKey)
        if let deskKey, desk.key()?.publicKey != deskKey {
            throw UserError(
                "this order was created with a signing key that is not in \(desk.path); use the same --state-dir as for `order make`"
            )
        }
        let lock = begin(all)
        var refusals: [String: LocalizableMessage] = [:]
        for site in sites {
            refusals[site.name] = await refusal(at: site)
            await rememberStopsInFolder(of: site)
        }
        let holds = record.remember(staged: file, isRefused: refusals.count == sites.count, now: now)
        try postpone(postponements)
        var decision = decide(refusals, isDryRun: isDryRun)
        save()
        if let recordProblem {
            decision = decide(refusals, isDryRun: isDryRun, problem: "\(recordProblem)")
        }
        put(holds + decision.signals)
        for signal in decision.signals where signal.instruction != .hold && refusals[signal.site] == nil {
            write(for: signal.site) { [file] in try $0.put(file, for: signal.site) }
        }
        _ = consume lock
        return decision
    }

    private mutating func decide(
        _ refusals: [String: LocalizableMessage],
        isDryRun: Bool,
        problem: LocalizableMessage? = nil
    ) -> StageDecision {
        StageDecision(
            file,
            statuses: statuses,
            refusals: refusals,
            problem: problem,
            isDryRun: isDryRun,
            record: &record,
            now: now
        )
    }

    private mutating func postpone(_ postponements: [String: Instant]) throws {
        for site in file.order.sites ?? [] {
            guard let end = postponements[site.name] else { continue }
            let digest = file.digest(at: site.name)
            if now < end,
                statuses[site.name]?.stagedOrders?.contains(where: { $0.order == digest && $0.hasBegun }) == true
            {
                throw UserError(
                    "--postpone \(site.name): this site has already started the order, so remove this option"
                )
            }
            record[site].orders[digest]?.postponedUntil = end
        }
    }

    /// Another account or a person may have put a stop into the folder.
    private mutating func rememberStopsInFolder(of site: OrderRecipient) async {
        for text in folders.orders(at: site.name) where record[site].stops[text.digest] == nil {
            guard
                let order = tryOrLog({
                    try text.readUntrusted(WorkOrder.self).resolved(at: site.name, cluster: site.cluster)
                }),
                order.action.stopsRun || order.action == .resume, let own = order.recipient
            else { continue }
            let needed = order.action == .resume ? statuses[site.name]?.lastReport.rules?.approvals ?? 1 : 1
            if await signerCount(of: text, at: site) >= needed { record.remember(order, digest: text.digest, at: own) }
        }
        if let status = statuses[site.name] { record.confirmResumes(by: status) }
    }

    // MARK: What a site would refuse

    private mutating func refusal(at site: OrderRecipient) async -> LocalizableMessage? {
        let keys = await keys(signing: file.text(for: site.name))
        return statuses[site.name]?.lastReport.refusal(of: file.order.part(of: site), signedWith: keys, now: now)
    }

    private mutating func signerCount(of text: SignedDocument, at site: OrderRecipient) async -> Int {
        let keys = await keys(signing: text)
        return statuses[site.name]?.lastReport.rules?.signerCount(of: keys) ?? keys.count
    }

    private mutating func keys(signing text: SignedDocument) async -> Set<String> {
        if let keys = keysByText[text] { return keys }
        let keys = await WorkOrderSignatures.keys(signing: text)
        keysByText[text] = keys
        return keys
    }

    // MARK: Files

    /// A problem of the record is only noted, because a stop must be delivered in any case.
    private mutating func begin(_ all: [RemoteSiteStatus]) -> StateFolderLock? {
        var lock: StateFolderLock?
        do {
            lock = try StateFolderLock(in: desk.path, for: .desk)
            record = try desk.read()
        } catch { recordProblem = "\(error)" }
        statuses = record.begin(all, now: now)
        return lock
    }

    private mutating func save() {
        do { if recordProblem == nil { try desk.write(record) } } catch { recordProblem = "\(error)" }
    }

    private mutating func put(_ signals: [StageSignal]) {
        let key = desk.key()
        for signal in signals { write(for: signal.site) { try $0.put(signal, signedWith: key) } }
    }

    private mutating func write(for site: String, _ body: (OrderFolders) throws -> Void) {
        do {
            try body(folders)
            try folders.writeIndex(for: site)
        } catch { writeErrors.append("\(error)") }
    }
}
