/// Stores the essential state of a run in the cluster itself, so that Evenkeel on another computer can continue the
/// run.
package protocol RunStateStore: Sendable {
    /// Describes where in the cluster the run's state is stored. Used in messages.
    var location: String { get }

    /// Loads the stored state of the run. Nil if none was ever stored.
    func loadRunState() async throws -> StoredRunState?

    /// Replaces the stored state, unless another process has written it in the meantime.
    ///
    /// - Parameter version: the version that was last stored or read; nil if there was none.
    /// - Returns: the new version. Nil on a write conflict; then nothing was changed.
    func storeRunState(_ text: String, replacing version: String?) async throws -> String?
}

/// Stores the records of `evenkeel maintain` (unattended maintenance) in the cluster, so that they outlive the
/// command's pod.
package protocol MaintainCommandStateStore: Sendable {
    /// Loads one record of the command `evenkeel maintain` from the cluster. Nil if no record was ever stored under
    /// this name.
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
