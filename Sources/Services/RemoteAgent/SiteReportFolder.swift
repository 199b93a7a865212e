package import ClusterModel
import Foundation
import Support

/// Reports as they lie in a folder: `SITE/NUMBER.json`.
package struct SiteReportFolder {
    /// Those that are believed, in no order.
    package private(set) var reports: [SiteReport] = []
    /// By site: the file of its last report, if that is not signed by the site.
    package private(set) var unsigned: [String: String] = [:]

    static let snapshotSuffix = "-snapshot.json.gz"

    /// Those of one site, whose name the folder has.
    ///
    /// - Parameter signers: a file with the key of each site under its name; nil believes every report.
    package init(ofSiteIn folder: String, signers: String?, now: Instant) async throws {
        try await add(folder, signers: signers, now: now)
    }

    /// Those of all sites, each of which has a folder of its own.
    package init(ofSitesIn folder: String, signers: String?, now: Instant) async throws {
        for path in Self.paths(in: folder) { try await add(path, signers: signers, now: now) }
    }

    /// The last one; nil where there is none.
    package func latest(now: Instant) -> SiteReport? { Self.sortedByTime(reports, now: now).last }

    /// The files of a site's anonymous snapshots, the newest first.
    package static func snapshots(in folder: String) -> [String] {
        paths(in: folder).filter { $0.hasSuffix(snapshotSuffix) }.reversed()
    }

    /// Those of one site, by the time of their writing: an agent that has lost its record counts from 1 again.
    static func sortedByTime(_ reports: [SiteReport], now: Instant) -> [SiteReport] {
        reports.sorted { sortKey(of: $0, now: now) < sortKey(of: $1, now: now) }
    }

    /// A report from the future was written by a clock that was ahead.
    private static func sortKey(of report: SiteReport, now: Instant) -> (Instant, Int) {
        (report.at > now + .seconds(300) ? Instant(milliseconds: 0) : report.at, report.number)
    }

    private static func paths(in folder: String) -> [String] {
        (tryOrLog { try FileManager.default.contentsOfDirectory(atPath: folder) } ?? []).sorted().map {
            "\(folder)/\($0)"
        }
    }

    /// Unsigned reports from the time before a site had its key are passed over.
    private mutating func add(_ folder: String, signers: String?, now: Instant) async throws {
        let site = URL(fileURLWithPath: folder).standardizedFileURL.lastPathComponent
        var last: (rank: (Instant, Int), unsigned: String?)?
        for path in Self.paths(in: folder) where path.hasSuffix(".json") {
            guard let data = FileManager.default.contents(atPath: path),
                let text = tryOrLog({ try SignedDocument(fileContents: data) }),
                let report = tryOrLog({ try text.read(SiteReport.self) })
            else { continue }
            var isTrusted = true
            if let signers {
                // The key of one site must not speak for another one.
                let names = try await AgentOrderSignatures.signers(of: text, as: .report, allowed: signers)
                isTrusted = report.site == site && names.contains(site)
            }
            if isTrusted { reports.append(report) }
            let rank = Self.sortKey(of: report, now: now)
            if last.map({ $0.rank < rank }) ?? true { last = (rank, isTrusted ? nil : path) }
        }
        unsigned[site] = last?.unsigned
    }

    /// - Throws: ``Ports/Objection`` if the last report of a site is not signed by it.
    package func requireSignatures() throws {
        if unsigned.isEmpty { return }
        let lines = unsigned.sorted { $0.key < $1.key }.map { "\($0.value) is not signed by \($0.key)" }
        throw UserError(
            "\(lines.joined(separator: "; ")): set `orders.key` at the site, and list its public key under the site's name"
        )
    }
}
