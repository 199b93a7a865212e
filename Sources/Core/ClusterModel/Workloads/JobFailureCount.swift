/// The number of failed pods of a Job, and the `backoffLimit` at which the Job fails. Evicted pods count as failed.
package struct JobFailureCount: Hashable, Sendable {
    /// The Job's `backoffLimit`.
    package var limit: Int
    package var count: Int

    package init(limit: Int, count: Int) {
        self.limit = limit
        self.count = count
    }

    /// How many more pods may fail before the Job fails.
    package var remaining: Int { max(0, limit - count) }
}

/// How often the owner of a Job, such as a JobSet, still creates it again after a failure.
package enum JobRestarts: Hashable, Sendable {
    /// The owner could not be read.
    case unknown
    case left(Int)
}
