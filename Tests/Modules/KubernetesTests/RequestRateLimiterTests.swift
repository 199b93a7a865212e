import BackendAPI
import ClusterModel
import TestClocks
import Testing

@testable import Kubernetes

/// Tests the client-side rate limit for API requests.
struct RequestRateLimiterTests {
    private let time = AutoAdvancingClock()

    private func waits(_ limiter: RequestRateLimiter, _ count: Int, isUrgent: Bool = false) async throws -> [Duration] {
        let before = time.waits.count
        for _ in 0..<count { try await limiter.waitForToken(isUrgent: isUrgent) }
        return Array(time.waits.dropFirst(before))
    }

    @Test func `a burst is sent at once, then the rate applies, and a pause restores the burst`() async throws {
        let limiter = RequestRateLimiter(RequestRateLimit(perSecond: 10, burst: 3), time: time)
        #expect(try await waits(limiter, 3).isEmpty)
        #expect(try await waits(limiter, 4) == Array(repeating: .milliseconds(100), count: 4))
        try await time.sleep(until: time.now + .seconds(60))
        #expect(try await waits(limiter, 4) == [.milliseconds(100)])
    }

    @Test func `urgent requests never wait, but count against the rate`() async throws {
        let limiter = RequestRateLimiter(RequestRateLimit(perSecond: 10, burst: 1), time: time)
        #expect(try await waits(limiter, 6, isUrgent: true).isEmpty)
        #expect(try await waits(limiter, 1) == [.milliseconds(600)])
    }

    @Test func `a server is slow only while most of its recent writes were`() {
        let tracker = WriteLatencyTracker()
        let answers = [9, 0, 3, 0, 5, 0].map { seconds in
            tracker.record(.seconds(seconds), at: time.now)
            #expect(!tracker.isSlow(at: time.now + .seconds(91)))
            return tracker.isSlow(at: time.now)
        }
        #expect(answers == [false, false, false, false, true, false])
    }

    @Test func `Lease requests are urgent`() async throws {
        let script: StubResponses = ["GET /api/v1/nodes/a": [.json(object("a"))]]
        try await StubAPIServer.withClient(script, time: time, rate: RequestRateLimit(perSecond: 1, burst: 2)) {
            client,
            _ in
            // Connecting has used both tokens of the burst.
            let before = time.waits.count
            _ = try? await client.lock()
            #expect(time.waits.count == before)
            _ = try await client.readNode("a")
            #expect(time.waits.count == before + 1)
        }
    }
}
