import ClusterModel
import Foundation
import Operations
import Support

/// Ends a demo that this computer cannot run in time, and says so.
struct DemoTimeLimit {
    /// The demo usually takes two minutes.
    static let limit: Duration = .seconds(600)
    /// With a smaller share of a core, the short timeouts of the demo can expire although nothing is wrong.
    private static let minCPUShare = 0.2
    private static let advice = "close other applications and retry"

    var time: any WallClock = MonotonicWallClock()
    var cpuShare: () -> Double = measureCPUShare

    /// - Throws: the error of `demo`, or ``CommandError`` if the computer is too slow.
    func run(_ demo: @escaping @Sendable () async throws -> Void) async throws {
        let limit = DurationFormatter.text(Self.limit)
        if isBusy {
            Console.printNote("This host is under heavy load, so the demo may be slow. It times out after \(limit).\n")
        }
        let hasEnded: Bool
        do {
            hasEnded = try await time.withTimeout(Self.limit, demo) != nil
        } catch  where !Task.isCancelled && isBusy {
            throw CommandError("\(error). The likely cause is heavy load on this host; \(Self.advice)")
        }
        if hasEnded { return }
        throw CommandError("the demo timed out after \(limit) because this host is too slow; \(Self.advice)")
    }

    private var isBusy: Bool { cpuShare() < Self.minCPUShare }

    /// Keeps a core busy for a moment, and returns the share of that time in which this thread has run. Unlike the
    /// load average, this also shows the CPU limit of a container.
    private static func measureCPUShare() -> Double {
        func threadTime() -> Duration {
            var time = timespec()
            clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time)
            return .seconds(time.tv_sec) + .nanoseconds(time.tv_nsec)
        }
        let (start, used) = (ContinuousClock.now, threadTime())
        while start.duration(to: .now) < .milliseconds(300) {}
        return (threadTime() - used) / start.duration(to: .now)
    }
}
