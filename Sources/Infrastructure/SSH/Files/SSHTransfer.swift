/// The options of a file upload.
package struct SSHUploadOptions: Sendable {
    /// The transfer fails if the server is silent, or the remote file does not grow, for this long.
    package var stallTimeout: Duration
    /// The rate limit. Nil for no limit.
    package var bytesPerSecond: Int?
    /// The clock for the rate limit.
    package var clock: any Clock<Duration>
    /// Called periodically with the progress of the upload. The call is not made on the event loop.
    package var onProgress: (@Sendable (SSHUploadProgress) -> Void)?

    package init(
        stallTimeout: Duration = .seconds(60),
        bytesPerSecond: Int? = nil,
        clock: any Clock<Duration> = ContinuousClock(),
        onProgress: (@Sendable (SSHUploadProgress) -> Void)? = nil
    ) {
        self.stallTimeout = stallTimeout
        self.bytesPerSecond = bytesPerSecond
        self.clock = clock
        self.onProgress = onProgress
    }
}

package struct SSHUploadProgress: Sendable, Equatable {
    /// The bytes that the server has confirmed, including those of an earlier, interrupted transfer.
    package let confirmedBytes: UInt64
    package let totalBytes: UInt64
}

/// The result of a successful upload.
package enum SSHUploadResult: Sendable, Equatable {
    /// The target file already had the same content.
    case alreadyUploaded
    /// The file was uploaded. `resumedAt` is the number of bytes that an earlier, interrupted upload had already
    /// written.
    case uploaded(resumedAt: UInt64)
}

/// Why a file was not transferred.
package enum SSHUploadError: Error, Sendable, Equatable {
    case noSuchFile
    case permissionDenied
    /// The target's file system is mounted read-only.
    case readOnly
    /// The target's disk has too little free space. Both values are in bytes.
    case noSpace(needed: UInt64, free: UInt64)
    case notAFile
    /// The uploaded file has the wrong SHA-256 digest.
    case digestMismatch(expected: String, found: String)
    /// Any other error, with the server's message.
    case server(String)
}

/// Limits a transfer to `bytesPerSecond`.
struct TransferRateLimiter: Sendable {
    private let rate: Int?
    private let clock: any Clock<Duration>
    private let elapsed: @Sendable () -> Duration
    private var sent = 0

    init(_ options: SSHUploadOptions) {
        rate = options.bytesPerSecond.map { max($0, 1) }
        clock = options.clock
        elapsed = Self.stopwatch(options.clock)
    }

    /// The bytes to send at a time. At most one second of data, so that the remote file grows steadily.
    var chunkSize: Int { min(rate ?? .max, 262_144) }

    private static func stopwatch(_ clock: some Clock<Duration>) -> @Sendable () -> Duration {
        let start = clock.now
        return { start.duration(to: clock.now) }
    }

    /// Waits until the rate limit allows `count` more bytes.
    mutating func waitToSend(_ count: Int) async throws {
        guard let rate else { return }
        let due = Duration.seconds(Double(sent) / Double(rate))
        let early = due - elapsed()
        if early > .zero { try await clock.sleep(for: early, tolerance: nil) }
        sent += count
    }
}
