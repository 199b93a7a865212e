/// Where a campaign's essential state lies in the cluster itself, so that another machine can take it over.
package protocol RunStateStore: Sendable {
    /// Where it lies, for messages.
    var location: String { get }

    /// Nil where none was ever stored.
    func loadRunState() async throws -> StoredRunState?

    /// Replaces what is stored, if nobody else has written since.
    ///
    /// - Parameter version: of what was stored or read last; nil where nothing was.
    /// - Returns: the new version; nil where somebody else has written, and nothing was changed.
    func storeRunState(_ text: String, replacing version: String?) async throws -> String?
}

/// Where `evenkeel maintain` keeps its records in the cluster, so that they outlive its pod.
package protocol MaintenanceRecordStore: Sendable {
    /// Nil where none was ever stored under this name.
    func maintenanceRecord(named name: String) async throws -> String?
    func storeMaintenanceRecord(_ text: String, named name: String) async throws
}

package struct StoredRunState: Hashable, Sendable {
    package var text: String
    package var version: String

    package init(text: String, version: String) {
        self.text = text
        self.version = version
    }
}
