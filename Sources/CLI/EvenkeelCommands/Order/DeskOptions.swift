import ArgumentParser
import ClusterModel
import Desk
import Operations
import Storage

/// The option of all commands that read the reports of sites.
struct DeskOptions: ParsableArguments {
    @Option(
        name: .customLong("state-dir"),
        help: ArgumentHelp(
            """
            The directory where this host (the desk) stores its signing key, the pinned site keys and the delivery \
            records. Defaults to `evenkeel-desk` in the user's state directory.
            """,
            valueName: "dir"
        ),
        completion: .directory
    )
    var state: String?

    var folder: DeskFolder { DeskFolder(state ?? StateFolder.desk) }

    /// Reads the reports of all sites, or with `isOneSite` the folder of one, and pins the keys of new sites.
    func reports(
        in path: String,
        isOneSite: Bool = false,
        signers: String?,
        now: Instant
    ) async throws -> RemoteSiteReportFolder {
        var keys = try SiteKeys(folder, signers: signers)
        let found =
            isOneSite
            ? try await RemoteSiteReportFolder(ofSiteIn: path, keys: &keys, now: now)
            : try await RemoteSiteReportFolder(ofSitesIn: path, keys: &keys, now: now)
        // A stop must be delivered also with a full disk. The stored pins still hold.
        do { try keys.save() } catch {
            Console.printNote(
                "evenkeel: cannot save the public keys of new sites, so they will not be remembered: \(error)"
            )
        }
        return found
    }
}
