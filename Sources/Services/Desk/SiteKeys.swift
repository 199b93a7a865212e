import Foundation
import LibCrypto
import Operations
import Orders
import Support

/// Decides which files of a site the desk believes. It pins the key of each site's first signed report, as SSH pins a
/// host key. A list of signers, if the user gives one, decides instead, and the pins follow it.
package struct SiteKeys {
    private struct Pin: Codable, Equatable {
        /// The key's fingerprint.
        var key: String
        /// The digests of the months' reports that the desk had when it pinned the key. A site does not send an old
        /// month again, so these never get its signature.
        var earlierMonths: [String]
    }

    private let desk: DeskFolder
    private let signers: String?
    /// By the site's name alone, so that a forged report cannot avoid the pin with another cluster ID.
    private var pins: [String: Pin]
    private let storedPins: [String: Pin]
    /// The sites whose next key replaces the pinned one.
    private var acceptedSites: Set<String>

    /// - Parameters:
    ///   - signers: an `allowed_signers` file with each site's key under the site's name.
    ///   - acceptedSites: the sites for which the user accepts the key of the last report, or its lack of one.
    package init(_ desk: DeskFolder, signers: String? = nil, accepting acceptedSites: Set<String> = []) throws {
        (self.desk, self.signers, self.acceptedSites) = (desk, signers, acceptedSites)
        storedPins = try Self.read(in: desk)
        pins = storedPins
    }

    /// The sites whose keys were to be accepted, and which have sent no report.
    package var unknownSites: [String] { acceptedSites.sorted() }

    var hasSignerList: Bool { signers != nil }

    package func pinnedKey(of site: String) -> String? { pins[site]?.key }

    /// Pins the key of a site's last report, unless the site has a pin that still holds.
    ///
    /// - Parameter folder: the folder with the site's reports.
    mutating func learn(from report: SignedDocument, of site: String, in folder: String) async throws {
        if acceptedSites.remove(site) != nil { pins[site] = nil }
        let isFree = signers == nil ? pins[site] == nil : try await hasSigned(report, site: site)
        guard isFree, let key = await WorkOrderSignatures.key(signingReport: report), key != pins[site]?.key else {
            return
        }
        pins[site] = Pin(key: key, earlierMonths: MonthlySiteReport.files(in: folder).map(Self.digest))
    }

    /// True also for a site that has never signed, if the user gives no list of signers.
    func hasSigned(_ text: SignedDocument, site: String) async throws -> Bool {
        if let signers {
            return try await WorkOrderSignatures.signers(of: text, as: .report, allowed: signers).contains(site)
        }
        guard let pin = pins[site] else { return true }
        return await WorkOrderSignatures.key(signingReport: text) == pin.key
    }

    func believesMonth(_ file: Data, of site: String) async throws -> Bool {
        if signers == nil, pins[site]?.earlierMonths.contains(Self.digest(of: file)) == true { return true }
        return try await hasSigned(SignedDocument(fileContents: file), site: site)
    }

    /// Says why a file of a site is not believed, and what to do.
    ///
    /// - Parameter path: the file's path, which has the form `REPORTS/SITE/NAME`.
    func refusal(of text: SignedDocument, at path: String, site: String) async -> String {
        let problem = "\(path) is not signed by \(site)"
        guard signers == nil, let pin = pins[site] else {
            return """
                \(problem): set `orders.key` at the site, and add the public key to the signers file under the site's \
                name
                """
        }
        let found =
            await WorkOrderSignatures.key(signingReport: text).map { "a signature from key \($0)" }
            ?? "no valid signature"
        let folder = NSString(string: NSString(string: path).deletingLastPathComponent).deletingLastPathComponent
        let command = ["evenkeel", "sites", folder.isEmpty ? "." : folder, "--accept-key", site]
        return
            "\(problem). The file has \(found), but the trusted key for this site is \(pin.key). Fetch the file "
            + "again; if the site confirms a key change, run `\(command.map(ShellCommandFormatter.quoted).joined(separator: " "))`"
    }

    /// Stores the changed pins, and keeps those that another process has stored since.
    package func save() throws {
        guard pins != storedPins else { return }
        let lock = try StateFolderLock(in: desk.path, for: .desk)
        var merged = try Self.read(in: desk)
        for site in Set(pins.keys).union(storedPins.keys) where pins[site] != storedPins[site] {
            merged[site] = pins[site]
        }
        try AtomicFile.write(
            Data((try PrintableJSON.text(of: merged) + "\n").utf8),
            to: Self.file(in: desk),
            mode: 0o600
        )
        _ = consume lock
    }

    private static func file(in desk: DeskFolder) -> String { "\(desk.path)/site-keys.json" }
    private static func digest(of file: Data) -> String { SHA256.digest(of: file).hexadecimal }

    private static func read(in desk: DeskFolder) throws -> [String: Pin] {
        let file = file(in: desk)
        guard FileManager.default.fileExists(atPath: file) else { return [:] }
        do {
            return try JSONDecoder().decode([String: Pin].self, from: Data(contentsOf: URL(fileURLWithPath: file)))
        } catch {
            DebugLog.dropped(error)
            throw UserError(
                """
                cannot read the trusted site keys in \(file). Restore the file from a backup. If you delete it \
                instead, Evenkeel will trust whichever keys signed the current reports
                """
            )
        }
    }
}
