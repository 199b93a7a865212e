import Foundation
import Orders
import Support

/// The folders that are carried to the sites: one subfolder of orders for each site.
struct OrderFolders {
    let root: String

    func put(_ file: WorkOrderFile, for site: String) throws {
        let (text, target) = (file.text(for: site).fileContents, try path(file.fileName(at: site), at: site))
        func hasOrder(at path: String) -> Bool {
            guard FileManager.default.fileExists(atPath: path) else { return false }
            if file.order.allFiles.isEmpty { return FileManager.default.contents(atPath: path) == text }
            return tryOrLog { try WorkOrderBundle(path: path).orderText() } == text
        }
        if hasOrder(at: target) { return }
        if file.order.allFiles.isEmpty { return try AtomicFile.write(text, to: target) }
        try AtomicFile.createFolder(try path("", at: site))
        // A bundle can have gigabytes, so the sites share one file where the file system allows it.
        let others = file.order.sites?.compactMap { other in
            tryOrLog { try path(file.fileName(at: site), at: other.name) }
        }
        if let packed = others?.first(where: hasOrder), link(packed, target) == 0 { return }
        try WorkOrderBundle(path: target).write(text, try file.order.localFiles())
    }

    /// - Parameter key: nil if the desk has none. A site whose order names a key then starts nothing.
    func put(_ signal: StageSignal, signedWith key: GeneratedKey?) throws {
        let target = try path(StageSignal.fileName(for: signal.order), at: signal.site)
        let text = try SignedDocument(signal)
        let contents = try (key?.signing(text, as: .stage) ?? text).fileContents
        do { try AtomicFile.write(contents, to: target) } catch {
            // The old file might still let the site start, so it is deleted. That also frees space if the disk is full.
            DebugLog.dropped(error)
            tryOrLog { try FileManager.default.removeItem(atPath: target) }
            try AtomicFile.write(contents, to: target)
        }
    }

    /// A site that fetches from a web server needs the list of its files.
    func writeIndex(for site: String) throws {
        let names = try fileNames(at: site).filter {
            WorkOrderAwaitingSignatureCheck.isTextFile($0) || $0.hasSuffix(".bundle")
        }
        let index = try path(HTTPWorkOrderTransport.indexFileName, at: site)
        try AtomicFile.write(Data(names.map { $0 + "\n" }.joined().utf8), to: index)
    }

    /// The readable orders in a site's folder that have no files.
    func orders(at site: String) -> [SignedDocument] {
        (tryOrLog { try fileNames(at: site) } ?? []).filter { $0.hasSuffix(".order") }.compactMap { name in
            tryOrLog { try path(name, at: site) }.flatMap {
                RemoteSiteReportFolder.contents(of: $0, limit: WorkOrderFile.maxBytes)
            }
        }.compactMap { contents in tryOrLog { try SignedDocument(fileContents: contents) } }
    }

    private func path(_ name: String, at site: String) throws -> String {
        "\(try RemoteSiteReportFolder.subfolder(of: site, in: root))/\(name)"
    }

    private func fileNames(at site: String) throws -> [String] {
        let folder = try path("", at: site)
        guard FileManager.default.fileExists(atPath: folder) else { return [] }
        return try FileManager.default.contentsOfDirectory(atPath: folder).sorted()
    }
}
