import BackendAPI
import Operations
import Support

extension ClusterBackend {
    /// Runs `body` while holding Evenkeel's Lease (its lock on the cluster), so that no run is active at the same time.
    func withLock<Value>(for purpose: String, _ body: () async throws -> Value) async throws -> Value {
        let holder = ClusterRunLock.holder(for: purpose)
        if case .heldBy(let other, let renewed) = try await acquireLease(holder: holder, duration: .seconds(30)) {
            let when = renewed.map { " (lock last renewed at \($0))" } ?? ""
            throw UserError(
                "the cluster is locked by \(other)\(when): wait for the lock to be released, or see `evenkeel lock --help`"
            )
        }
        do {
            let value = try await body()
            try await releaseLease(holder: holder)
            return value
        } catch {
            await tryOrLog { try await releaseLease(holder: holder) }
            throw error
        }
    }
}

extension ClusterRunLock {
    /// Returns the holder name that this process writes into Evenkeel's Lease (its lock on the cluster).
    static func holder(for purpose: String) -> String {
        "\(purpose)-by-\(CurrentUser.name)-\(CurrentUser.processID)"
    }
}
