package import ClusterModel
import Foundation
package import Orders
import Support

/// Loads site reports from a folder, in which each is stored as `SITE/NUMBER.json`.
package struct RemoteSiteReportFolder {
    /// The reports that ``SiteKeys`` believes, unsorted.
    package private(set) var reports: [RemoteSiteReport] = []
    /// For each site whose last report is not believed: why, and what to do.
    package private(set) var unsigned: [String: String] = [:]

    /// For each site: the path of a damaged file that may be its last report.
    package private(set) var damaged: [String: String] = [:]

    private static let maxReportBytes = 16 << 20

    /// Loads the reports of one site (a remote location with an Evenkeel agent). The folder has the site's name.
    package init(ofSiteIn folder: String, keys: inout SiteKeys, now: Instant) async throws {
        try await add(folder, keys: &keys, now: now)
    }

    /// Loads the reports of all sites. Each site has its own subfolder.
    package init(ofSitesIn folder: String, keys: inout SiteKeys, now: Instant) async throws {
        let paths = Self.paths(in: folder)
        for path in paths { try await add(path, keys: &keys, now: now, besides: Set(paths.map(Self.name))) }
    }

    /// True if the folder is that of one site, and not that of all sites.
    package static func hasReports(in folder: String) -> Bool {
        paths(in: folder).contains {
            $0.hasSuffix(".json") && contents(of: $0, limit: maxReportBytes).flatMap(report) != nil
        }
    }

    /// All sites that have sent something, also if it is damaged or not believed. Sorted.
    package var siteNames: [String] { Set(reports.map(\.site)).union(unsigned.keys).union(damaged.keys).sorted() }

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
            throw UserError("site name `\(site)` is not a valid directory name: change `orders.site` at the site")
        }
        return "\(folder)/\(site)"
    }

    /// The files with the anonymized cluster snapshots that one remote agent has sent, the newest first.
    package static func snapshots(in folder: String) -> [String] {
        paths(in: folder).filter { $0.hasSuffix(SiteFileNames.snapshotSuffix) }.reversed()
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

    static func paths(in folder: String) -> [String] {
        (tryOrLog { try FileManager.default.contentsOfDirectory(atPath: folder) } ?? []).sorted().map {
            "\(folder)/\($0)"
        }
    }

    /// Loads the reports in the folder of one site (a remote location with an agent). Skips reports without the site's
    /// signature, such as those from before it had its key.
    ///
    /// - Parameter folders: the names of all sites' folders. A site must not report under the name of another one.
    private mutating func add(
        _ folder: String,
        keys: inout SiteKeys,
        now: Instant,
        besides folders: Set<String> = []
    ) async throws {
        let site = Self.name(of: folder)
        var all: [(report: RemoteSiteReport, text: SignedDocument, path: String)] = []
        var unreadable: (number: Int, path: String)?
        for path in Self.paths(in: folder) where path.hasSuffix(".json") {
            let file = Self.contents(of: path, limit: Self.maxReportBytes)
            guard let (text, report) = file.flatMap(Self.report), report.site == site || !folders.contains(report.site)
            else {
                if let number = Int(Self.name(of: path).dropLast(".json".count)) { unreadable = (number, path) }
                continue
            }
            all.append((report, text, path))
        }
        let last = Self.sortedByTime(all.map(\.report), now: now).last
        let lastFile = all.last { $0.report == last }
        if let lastFile { try await keys.learn(from: lastFile.text, of: lastFile.report.site, in: folder) }
        for (report, text, path) in all {
            // With a list of signers, a folder counts only for the site whose name it has.
            let owner = keys.hasSignerList ? site : report.site
            if report.site == owner, try await keys.hasSigned(text, site: owner) {
                reports.append(report)
            } else if path == lastFile?.path {
                unsigned[owner] = await keys.refusal(of: text, at: path, site: owner)
            }
        }
        if let unreadable, unreadable.number >= last?.number ?? 0 { damaged[last?.site ?? site] = unreadable.path }
    }

    /// Nil if the file is damaged.
    static func report(in file: Data) -> (text: SignedDocument, report: RemoteSiteReport)? {
        guard let text = tryOrLog({ try SignedDocument(fileContents: file) }),
            let report = tryOrLog({ try StoredSiteReports.report(in: text) }), report.hasValidShares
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
        throw UserError(unsigned.values.sorted().joined(separator: "; "))
    }
}

extension RemoteSiteReport {
    func isFromFuture(now: Instant) -> Bool { at > now + WorkOrder.clockTolerance }
}
