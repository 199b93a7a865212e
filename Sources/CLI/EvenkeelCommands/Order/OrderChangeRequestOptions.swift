import ArgumentParser
import Desk
import Foundation
import Operations
import Orders
import Reporting
import Support

/// The options with which `order show` writes the change request of each site.
struct OrderChangeRequestOptions: ParsableArguments {
    @Option(
        help: ArgumentHelp("The reports directory, with one subdirectory per site.", valueName: "dir"),
        completion: .directory
    )
    var reports: String?

    @Option(
        help: ArgumentHelp("With --reports: the directory to write the change requests to.", valueName: "dir"),
        completion: .directory
    )
    var save: String?

    @Option(help: "The language of the change requests: en or ko.")
    var language: ReportLanguage = .en

    func validate() throws {
        if (reports == nil) != (save == nil) { throw ValidationError("--reports and --save must be used together") }
    }

    /// Returns false if the user has asked for no change requests.
    func write(for file: WorkOrderFile) async throws -> Bool {
        guard let reports, let save else { return false }
        guard file.order.staged != nil, let sites = file.order.sites?.map(\.name) else {
            throw CommandError(
                """
                cannot write change requests for \(file.path) because the order does not define rollout stages; to \
                write a change request from a plan, use `evenkeel plan show --output html`
                """
            )
        }
        var missing = 0
        for site in sites {
            do { Console.printResult(try await write(for: site, of: file, from: reports, to: save)) } catch {
                try Task.checkCancellation()
                Console.printNote("evenkeel: \(site): \(error)")
                missing += 1
            }
        }
        if missing > 0 { throw CommandError("could not write \(missing) of \(sites.count) change requests") }
        return true
    }

    /// Returns the path of the page.
    private func write(
        for site: String,
        of file: WorkOrderFile,
        from reports: String,
        to target: String
    ) async throws -> String {
        let name = SiteFileNames.planFileName(of: file.digest(at: site))
        let plan = "\(try RemoteSiteReportFolder.subfolder(of: site, in: reports))/\(name)"
        guard FileManager.default.fileExists(atPath: plan) else {
            throw UserError(
                "the site has not sent back a plan for this order. Set `orders.sendPlans: true` in the site's config and make sure its agent is up to date, then run `evenkeel order deliver` with --dry-run"
            )
        }
        let arguments = ["plan", "show", "--output=html", "--language=\(language.rawValue)", "--", plan]
        let page = try await RendererProcess.run(arguments, time: MonotonicWallClock()).output
        let folder = try RemoteSiteReportFolder.subfolder(of: site, in: target)
        do { try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true) } catch {
            throw UserError(writing: folder, error)
        }
        let path = "\(folder)/change-request.html"
        try UserSpecifiedOutputFile(path).write(Data(page.utf8))
        return path
    }
}
