import SSH

/// Caches the local files to upload, so that each is read and hashed only once for all nodes.
actor LocalFileDigestCache {
    private var loadTasks: [String: Task<LocalFileToUpload, any Error>] = [:]

    /// Returns the size and digest of the local file, from the cache if possible.
    ///
    /// - Throws: ``SSHError/fileUnreadable(path:reason:)``. A failure is not cached.
    func file(_ path: String) async throws -> LocalFileToUpload {
        let task = loadTasks[path] ?? Task { try await LocalFileToUpload.open(path) }
        loadTasks[path] = task
        do { return try await task.value } catch {
            loadTasks[path] = nil
            throw error
        }
    }
}
