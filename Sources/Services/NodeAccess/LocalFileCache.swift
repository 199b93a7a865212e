import SSH

/// The files that are uploaded, each read and hashed once however many nodes get it.
actor LocalFileCache {
    private var loadTasks: [String: Task<SSHLocalFile, any Error>] = [:]

    /// - Throws: ``SSHError/fileUnreadable(path:reason:)``. A file that failed is looked at again the next time.
    func file(_ path: String) async throws -> SSHLocalFile {
        let task = loadTasks[path] ?? Task { try await SSHLocalFile.open(path) }
        loadTasks[path] = task
        do { return try await task.value } catch {
            loadTasks[path] = nil
            throw error
        }
    }
}
