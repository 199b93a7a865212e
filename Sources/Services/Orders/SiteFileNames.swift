/// The names of the files that a site sends beside its reports.
package enum SiteFileNames {
    package static let snapshotSuffix = "-snapshot.json.gz"

    /// The name of the file in which a site sends its plan for an order.
    package static func planFileName(of order: String) -> String { "run-\(order.prefix(10)).plan" }
}
