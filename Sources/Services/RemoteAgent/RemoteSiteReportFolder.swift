package import ClusterModel
import Foundation
import Support

/// Loads site reports from a folder, in which each is stored as `SITE/NUMBER.json`.
package struct RemoteSiteReportFolder {
    /// The loaded reports, unsorted. If signatures are checked, each report here is signed with its site's key.
    package private(set) var reports: [RemoteSiteReport] = []
    /// For each site whose last report lacks a valid signature: the path of that report.
    package private(set) var unsigned: [String: String] = [:]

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
        for path in Self.paths(in: folder) { try await add(path, signers: signers, now: now) }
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
    static func subfolder(of site: String, in folder: String) throws -> String {
        if site.contains("/") || ["", ".", ".."].contains(site) {
            throw UserError("\(site): cannot be the name of a folder: change `orders.site` there")
        }
        return "\(folder)/\(site)"
    }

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
    private mutating func add(_ folder: String, signers: String?, now: Instant) async throws {
        let site = URL(fileURLWithPath: folder).standardizedFileURL.lastPathComponent
        var all: [RemoteSiteReport] = []
        var untrustedPaths: [RemoteSiteReport: String] = [:]
        for path in Self.paths(in: folder) where path.hasSuffix(".json") {
            guard let data = FileManager.default.contents(atPath: path),
                let text = tryOrLog({ try SignedDocument(fileContents: data) }),
                let report = tryOrLog({ try text.read(RemoteSiteReport.self) })
            else { continue }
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
        unsigned[site] = Self.sortedByTime(all, now: now).last.flatMap { untrustedPaths[$0] }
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
