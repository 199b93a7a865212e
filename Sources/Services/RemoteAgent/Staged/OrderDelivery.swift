package import ClusterModel
import Foundation
import Support

/// Puts a signed order into the folders that are carried to the sites: one subfolder for each site.
package struct OrderDelivery {
    private let text: SignedDocument
    private let order: WorkOrder
    private let folder: String
    /// The digest keeps apart orders whose files had the same name.
    private var stem: String { "\(order.action.rawValue)-\(text.digest.prefix(10))" }
    private var fileName: String { stem + (order.allFiles.isEmpty ? ".order" : ".bundle") }

    package init(_ source: WorkOrderFile, to folder: String) throws {
        (text, order, self.folder) = (source.text, try source.order(), folder)
    }

    /// Delivers an order without stages to all its sites, and returns their names.
    package func deliverToAll(_ statuses: [RemoteSiteStatus]) throws -> [String] {
        let names = order.sites?.map(\.name) ?? statuses.filter { $0.identity == order.cluster }.map(\.site)
        if names.isEmpty { throw UserError("no site reports the cluster \(order.cluster): name its --reports") }
        try forEach(names) { name in
            try putOrder(for: name)
            try writeIndex(for: name)
        }
        return names
    }

    /// Delivers a staged order to the sites that may start, and tells the sites that have it whether they still may.
    package func deliverNextStage(_ statuses: [RemoteSiteStatus], isDryRun: Bool, now: Instant) throws -> StageDecision
    {
        let decision = StageDecision(
            order,
            digest: text.digest,
            file: fileName,
            statuses: statuses,
            others: try deliveredOrders(),
            isDryRun: isDryRun,
            now: now
        )
        try forEach(decision.sites.compactMap(decision.signal)) { signal in
            if signal.instruction != .hold { try putOrder(for: signal.site) }
            let file = try path(stem + StageSignal.fileSuffix, at: signal.site)
            try AtomicFile.write(try SignedDocument(signal).fileContents, to: file)
            try writeIndex(for: signal.site)
        }
        return decision
    }

    /// One folder that cannot be written must not keep a stop from the other sites.
    private func forEach<Item>(_ items: [Item], _ body: (Item) throws -> Void) throws {
        for result in items.map({ item in Result { try body(item) } }) { try result.get() }
    }

    private func path(_ name: String, at site: String) throws -> String {
        "\(try RemoteSiteReportFolder.subfolder(of: site, in: folder))/\(name)"
    }

    private func hasOrder(at path: String) -> Bool {
        guard FileManager.default.fileExists(atPath: path) else { return false }
        if order.allFiles.isEmpty { return FileManager.default.contents(atPath: path) == text.fileContents }
        return tryOrLog { try WorkOrderBundle(path: path).orderText() } == text.fileContents
    }

    private func putOrder(for site: String) throws {
        let target = try path(fileName, at: site)
        if hasOrder(at: target) { return }
        if order.allFiles.isEmpty { return try AtomicFile.write(text.fileContents, to: target) }
        try AtomicFile.createFolder(try path("", at: site))
        // A bundle can have gigabytes, so the sites share one file where the file system allows it.
        let packed = try order.sites?.map { try path(fileName, at: $0.name) }.first(where: hasOrder)
        if let packed, link(packed, target) == 0 { return }
        try WorkOrderBundle(path: target).write(text.fileContents, try order.localFiles())
    }

    private func fileNames(at site: String) throws -> [String] {
        let folder = try path("", at: site)
        guard FileManager.default.fileExists(atPath: folder) else { return [] }
        return try FileManager.default.contentsOfDirectory(atPath: folder).sorted()
    }

    /// A site that fetches from a web server needs the list of its files.
    private func writeIndex(for site: String) throws {
        let names = try fileNames(at: site).filter {
            WorkOrderAwaitingSignatureCheck.isTextFile($0) || $0.hasSuffix(".bundle")
        }
        let index = try path(HTTPWorkOrderTransport.indexFileName, at: site)
        try AtomicFile.write(Data(names.map { $0 + "\n" }.joined().utf8), to: index)
    }

    private func deliveredOrders() throws -> [WorkOrder] {
        var seen: Set<String> = []
        return try (order.sites ?? []).flatMap { site in
            try fileNames(at: site.name).filter { $0.hasSuffix(".order") && seen.insert($0).inserted }.compactMap {
                name in
                tryOrLog { try WorkOrderFile(try path(name, at: site.name)).order() }
            }
        }
    }
}
