/// How many pods of a Job may fail before it ends for good, and have failed: evicted pods count too.
package struct JobFailureCount: Hashable, Sendable {
    /// The Job's `backoffLimit`.
    package var limit: Int
    package var count: Int

    package init(limit: Int, count: Int) {
        self.limit = limit
        self.count = count
    }

    /// How many more it bears.
    package var remaining: Int { max(0, limit - count) }
}
