import Foundation
import Operations
import Support

/// An order as the desk has it: the signed text, and after it a part that never travels.
///
/// That part lists the sites whose entries are encrypted in the signed text. In a stored file, a site can have its own
/// signed copy. The site knows the order by the digest of that copy, so it must never get another text.
package struct WorkOrderFile {
    private struct ListedSite: Codable {
        var name: String
        var cluster: String
        /// The text of the site's own copy, with its signatures.
        var copy: String?
    }

    package let path: String
    /// The order, with all its sites.
    package private(set) var order: WorkOrder
    package private(set) var text: SignedDocument
    private var copies: [String: SignedDocument] = [:]

    /// The maximum size of an order file. Larger files are ignored.
    package static let maxBytes = 256 << 20

    /// Makes the unsigned file of a new order.
    ///
    /// - Parameter salt: random bytes for ``SealedRecipients``.
    package init(_ order: WorkOrder, salt: [UInt8], path: String) throws {
        (self.order, self.path) = (order, path)
        var signed = order
        if let sites = order.sites, sites.count > 1 {
            signed.sealedSites = try SealedRecipients(sites, salt: salt)
            (signed.sites, signed.stages) = (nil, order.stageCount)
            self.order.sealedSites = signed.sealedSites
        }
        text = try SignedDocument(signed)
    }

    /// - Throws: `UserError` if the file does not exist or is not an order.
    package init(_ path: String) throws {
        guard let data = try UserSpecifiedFileReader.contents(of: path, limit: Self.maxBytes) else {
            throw UserError("order file \(path) does not exist: create one with `evenkeel order make`")
        }
        self.path = path
        do {
            text = try SignedDocument(fileContents: data)
            order = try text.read(WorkOrder.self)
        } catch { throw UserError("\(path) \(error)") }
        guard let sealed = order.sealedSites else { return }
        guard let list = SignedDocument.split(data).deskPart, tryOrLog({ try open(sealed, by: list) }) == true else {
            throw UserError(
                """
                the site list in \(path) is missing or has been modified: use the original file from `evenkeel order \
                make`
                """
            )
        }
    }

    /// The list is not signed. So it counts only if it opens every entry, and each copy says the same as the order.
    private mutating func open(_ sealed: SealedRecipients, by list: Data) throws -> Bool {
        var sites: [OrderRecipient] = []
        for listed in try JSONDecoder().decode([ListedSite].self, from: list) {
            guard let site = sealed.open(listed.name, cluster: listed.cluster) else { return false }
            sites.append(site)
            guard let copy = try listed.copy.map({ try SignedDocument(fileContents: Data($0.utf8)) }) else { continue }
            var copied = try copy.read(WorkOrder.self)
            copied.apiVersion = order.apiVersion
            guard copied == order.part(of: site) else { return false }
            copies[site.name] = copy
        }
        order.sites = sites
        return sites.count == sealed.count && Set(sites.map(\.name)).count == sealed.count
    }

    /// The signed text that this site gets.
    package func text(for site: String) -> SignedDocument { copies[site] ?? text }

    /// The digest under which this site knows the order.
    package func digest(at site: String) -> String { text(for: site).digest }

    /// The name of the order's file at this site. The digest keeps apart orders whose files had the same name.
    package func fileName(at site: String) -> String {
        Self.fileStem(of: order.action, digest: digest(at: site)) + (order.allFiles.isEmpty ? ".order" : ".bundle")
    }

    static func fileStem(of action: WorkOrder.Action, digest: String) -> String {
        "\(action.rawValue)-\(digest.prefix(10))"
    }

    package mutating func sign(with key: String) async throws {
        text = try await WorkOrderSignatures.sign(text, as: .order, with: key)
        for (site, copy) in copies { copies[site] = try await WorkOrderSignatures.sign(copy, as: .order, with: key) }
    }

    package func requireSignature() throws {
        guard text.signatures.isEmpty else { return }
        throw CommandError(
            "\(path) is not signed: run `evenkeel order sign \(ShellCommandFormatter.quoted(path)) --key KEY` first"
        )
    }

    package func write() throws {
        var contents = text.fileContents
        if order.sealedSites != nil {
            let list = (order.sites ?? []).map { site in
                let copy = copies[site.name].map { String(decoding: $0.fileContents, as: UTF8.self) }
                return ListedSite(name: site.name, cluster: site.cluster, copy: copy)
            }
            contents += Data("\(SignedDocument.deskPartMarker)\n\(try PrintableJSON.text(of: list))\n".utf8)
        }
        try UserSpecifiedOutputFile(path).write(contents)
    }
}
