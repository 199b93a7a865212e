package import ClusterModel
import Foundation
import Support

/// Loads site reports from a folder, in which each is stored as `SITE/NUMBER.json`.
package struct RemoteSiteReportFolder {
    /// The loaded reports, unsorted. If signatures are checked, each report here is signed with its site's key.
    package private(set) var reports: [RemoteSiteReport] = []
    /// For each site whose last report lacks a valid signature: the path of that report.
    package private(set) var unsigned: [String: String] = [:]

    /// For each site: the path of a damaged file that may be its last report.
    package private(set) var damaged: [String: String] = [:]

    private static let maxReportBytes = 16 << 20
    static let snapshotSuffix = "-snapshot.json.gz"

    /// Loads the reports of one site (a remote location with an Evenkeel agent). The folder has the site's name.
    ///
    /// - Parameter signers: an `allowed_signers` file with each site's key under the site's name. With nil, signatures
    ///   are not checked.
    package init(ofSiteIn folder: String, signers: String?, now: Instant) async throws {
        try await add(folder, signers: signers, now: now)
    }

    /// Loads the reports of all sites. Each site has its own subfolder.
    package init(ofSitesIn folder: String, signers: String?, now: Instant) async throws {
        let paths = Self.paths(in: folder)
        for path in paths { try await add(path, signers: signers, now: now, besides: Set(paths.map(Self.name))) }
    }

    package func statuses(now: Instant) -> [RemoteSiteStatus] {
        RemoteSiteStatus.all(reports, unsigned: Set(unsigned.keys), damaged: damaged, now: now)
    }

    /// Names the damaged file of each site that has no readable report.
    package var unreadableSites: [String] {
        let known = Set(reports.map(\.site))
        return damaged.filter { !known.contains($0.key) }.values.sorted().map { "\(RemoteSiteStatus.damagedText($0))" }
    }

    /// The newest report. Nil if there is none.
    package func latest(now: Instant) -> RemoteSiteReport? { Self.sortedByTime(reports, now: now).last }

    /// The newest report of each site, sorted by the site's name.
    package func latestOfEachSite(now: Instant) -> [RemoteSiteReport] {
        Dictionary(grouping: reports, by: \.site).sorted { $0.key < $1.key }.compactMap {
            Self.sortedByTime($0.value, now: now).last
        }
    }

    /// A site chooses its own name, so the name must not lead out of `folder`.
    package static func subfolder(of site: String, in folder: String) throws -> String {
        if site.contains("/") || ["", ".", ".."].contains(site) {
            throw UserError("\(site): cannot be the name of a folder: change `orders.site` there")
        }
        return "\(folder)/\(site)"
    }

    /// The name of the file in which a site sends its plan for an order.
    package static func planFileName(of order: String) -> String { "run-\(order.prefix(10)).plan" }

    /// The files with the anonymized cluster snapshots that one remote agent has sent, the newest first.
    package static func snapshots(in folder: String) -> [String] {
        paths(in: folder).filter { $0.hasSuffix(snapshotSuffix) }.reversed()
    }

    /// Sorts the reports of one remote agent by time. The report numbers cannot be used: if an agent loses its state,
    /// it counts from 1 again.
    static func sortedByTime(_ reports: [RemoteSiteReport], now: Instant) -> [RemoteSiteReport] {
        let plausible = reports.filter { !$0.isFromFuture(now: now) }
        // A report of a clock that is ahead comes right after the report with the number before it.
        let keyed = reports.map { report in
            let dated =
                report.isFromFuture(now: now)
                ? plausible.filter { $0.number < report.number }.max { $0.number < $1.number } : report
            return (key: (dated?.at ?? Instant(milliseconds: 0), report.number), report: report)
        }
        return keyed.sorted { $0.key < $1.key }.map(\.report)
    }

    private static func paths(in folder: String) -> [String] {
        (tryOrLog { try FileManager.default.contentsOfDirectory(atPath: folder) } ?? []).sorted().map {
            "\(folder)/\($0)"
        }
    }

    /// Loads the reports in the folder of one site (a remote location with an agent). Skips unsigned reports, such as
    /// those from before the site had a signing key.
    ///
    /// - Parameter folders: the names of all sites' folders. A site must not report under the name of another one.
    private mutating func add(
        _ folder: String,
        signers: String?,
        now: Instant,
        besides folders: Set<String> = []
    ) async throws {
        let site = Self.name(of: folder)
        var all: [RemoteSiteReport] = []
        var untrustedPaths: [RemoteSiteReport: String] = [:]
        var unreadable: (number: Int, path: String)?
        for path in Self.paths(in: folder) where path.hasSuffix(".json") {
            let file = Self.contents(of: path, limit: Self.maxReportBytes)
            guard let (text, report) = file.flatMap(Self.report), report.site == site || !folders.contains(report.site)
            else {
                if let number = Int(Self.name(of: path).dropLast(".json".count)) { unreadable = (number, path) }
                continue
            }
            var isTrusted = true
            if let signers {
                // Trust a report only if it is signed by the site that it describes. One site must not be able to sign
                // reports for another site.
                let names = try await WorkOrderSignatures.signers(of: text, as: .report, allowed: signers)
                isTrusted = report.site == site && names.contains(site)
            }
            if isTrusted { reports.append(report) } else { untrustedPaths[report] = path }
            all.append(report)
        }
        let last = Self.sortedByTime(all, now: now).last
        unsigned[site] = last.flatMap { untrustedPaths[$0] }
        if let unreadable, unreadable.number >= last?.number ?? 0 { damaged[last?.site ?? site] = unreadable.path }
    }

    /// Nil if the file is damaged.
    static func report(in file: Data) -> (text: SignedDocument, report: RemoteSiteReport)? {
        guard let text = tryOrLog({ try SignedDocument(fileContents: file) }),
            let report = tryOrLog({ try text.readUntrusted(RemoteSiteReport.self) }), report.hasValidShares
        else { return nil }
        return (text, report)
    }

    private static func name(of path: String) -> String {
        URL(fileURLWithPath: path).standardizedFileURL.lastPathComponent
    }

    /// Nil for a file that is too large, or no regular file. Reading a named pipe would never end.
    static func contents(of path: String, limit: Int) -> Data? {
        var facts = stat()
        guard stat(path, &facts) == 0, facts.st_mode & S_IFMT == S_IFREG, facts.st_size <= limit else { return nil }
        return FileManager.default.contents(atPath: path)
    }

    /// Checks that the last report of each site (a remote location with an agent) is signed by that site.
    ///
    /// - Throws: `UserError` if such a signature is missing.
    package func requireSignatures() throws {
        if unsigned.isEmpty { return }
        let lines = unsigned.sorted { $0.key < $1.key }.map { "\($0.value) is not signed by \($0.key)" }
        throw UserError(
            "\(lines.joined(separator: "; ")): set `orders.key` at the site, and list its public key under the site's name"
        )
    }
}

extension RemoteSiteReport {
    func isFromFuture(now: Instant) -> Bool { at > now + WorkOrder.clockTolerance }
}
