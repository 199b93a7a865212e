import ClusterModel

/// Serves a `FakeKubernetes` on loopback, and advances its time by `speed` simulated seconds per real second.
///
/// ``run()`` serves until its task is cancelled. ``address`` waits until the port is bound.
package actor FakeAPIServer {
    /// The address on which the server listens.
    package struct Address: Sendable, Hashable, CustomStringConvertible {
        package let host: String
        package let port: Int
        /// The address as a base URL.
        package var description: String { "http://\(host):\(port)" }
    }

    private var cluster: FakeKubernetes
    private let start: Instant
    private let speed: Double
    private let clock: any Clock<Duration>
    private var elapsed: (@Sendable () -> Duration)?
    private let wakeup = WakeupSignal()
    private var watches: [Int: (subscription: WatchSubscription, alarm: WakeupSignal)] = [:]
    private var watchCounter = 0
    private var notifiedRevision = 0
    private let boundAddress = OneShotValue<Address>()
    private let transport: FakeAPIHTTPTransport

    /// Creates the server. It does not listen until ``run()`` is called.
    ///
    /// - Parameters:
    ///   - port: 0 chooses a free port.
    ///   - token: if set, every request must carry it as a bearer token.
    package init(
        cluster: FakeKubernetes,
        port: Int = 0,
        speed: Double = 1,
        token: String? = nil,
        clock: any Clock<Duration> = ContinuousClock()
    ) {
        self.cluster = cluster
        self.cluster.options.timeScale = speed
        self.cluster.options.bearerToken = token
        start = cluster.now
        self.speed = max(speed, 0.001)
        self.clock = clock
        transport = FakeAPIHTTPTransport(port: port)
    }

    /// The address on which the server listens. Waits until the port is bound.
    ///
    /// - Throws: `FakeAPIServerError` if the server stopped before it listened.
    package var address: Address {
        get async throws { try await boundAddress.value() }
    }

    /// Serves requests and advances the cluster's time, until the task is cancelled.
    package func run() async throws {
        elapsed = Self.stopwatch(clock)
        defer { boundAddress.fail(FakeAPIServerError.stopped) }
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { [transport, boundAddress] in try await transport.run(self) { boundAddress.fulfill($0) } }
            group.addTask { await self.runClock() }
            try await group.next()
            group.cancelAll()
        }
    }

    private static func stopwatch(_ clock: some Clock<Duration>) -> @Sendable () -> Duration {
        let start = clock.now
        return { start.duration(to: clock.now) }
    }

    /// Returns a kubeconfig for the server.
    ///
    /// kubectl sends no token over plain HTTP. So it works only if `bearerToken` is nil.
    package func kubeconfig() async throws -> String {
        let token = cluster.options.bearerToken.map { "{token: \($0)}" } ?? "{}"
        return """
            apiVersion: v1
            kind: Config
            clusters:
            - name: practice
              cluster: {server: "\(try await address)"}
            users:
            - name: practice
              user: \(token)
            contexts:
            - name: practice
              context: {cluster: practice, user: practice}
            current-context: practice

            """
    }

    /// Reads or changes the cluster at its current time, for example to inject faults, reboot nodes or add objects.
    package func withCluster<Result: Sendable>(_ body: @Sendable (inout FakeKubernetes) -> Result) -> Result {
        cluster.advance(to: now)
        defer { notifyWaiters() }
        return body(&cluster)
    }

    private var now: Instant { elapsed.map { start + $0() * speed } ?? start }
}

// MARK: - Requests and watches

extension FakeAPIServer {
    func answer(_ request: FakeAPIRequest) -> FakeAPIResponse {
        defer { notifyWaiters() }
        return cluster.handle(request, now: now)
    }

    func open(_ subscription: WatchSubscription) -> Int {
        watchCounter += 1
        watches[watchCounter] = (subscription, WakeupSignal())
        wakeup.signal()
        return watchCounter
    }

    func close(_ watch: Int) { watches[watch] = nil }

    /// Waits for the watch's next events. If the task is cancelled, returns a batch that marks the end of the watch.
    func nextEvents(_ watch: Int) async -> WatchEventBatch {
        while !Task.isCancelled, let open = watches[watch] {
            var subscription = open.subscription
            cluster.advance(to: now)
            let poll = cluster.poll(&subscription)
            if subscription.nextDue != open.subscription.nextDue { wakeup.signal() }
            watches[watch]?.subscription = subscription
            if poll.isEnded || !poll.bytes.isEmpty { return poll }
            await open.alarm.wait()
        }
        return WatchEventBatch(isEnded: true)
    }

    /// Wakes the task that advances the simulated time. If an object was written, also wakes all watches.
    private func notifyWaiters() {
        wakeup.signal()
        guard notifiedRevision != cluster.resourceVersion else { return }
        notifiedRevision = cluster.resourceVersion
        for watch in watches.values { watch.alarm.signal() }
    }
}

// MARK: - Time

extension FakeAPIServer {
    private func runClock() async {
        while !Task.isCancelled {
            cluster.advance(to: now)
            notifyWaiters()
            for watch in watches.values where watch.subscription.nextDue.map({ $0 <= now }) ?? false {
                watch.alarm.signal()
            }
            wakeup.reset()
            await sleepUntilNextEvent()
        }
    }

    /// Sleeps until the next simulation event or watch deadline, or until something changes.
    private func sleepUntilNextEvent() async {
        let current = now
        // Ignore past deadlines, because those watches were already woken. A watch interrupts this sleep when it gets a
        // new deadline.
        let watchesDue = watches.values.compactMap(\.subscription.nextDue).filter { $0 > current }
        let due = watchesDue + [cluster.nextEventTime].compactMap { $0 }
        let wait = due.min().map { max(.milliseconds(1), $0.since(current) / speed) } ?? .seconds(3600)
        await withTaskGroup(of: Void.self) { group in
            group.addTask { [clock, wakeup] in
                guard (try? await clock.sleep(for: wait)) != nil else { return }
                wakeup.signal()
            }
            await wakeup.wait()
            group.cancelAll()
        }
    }
}

/// The reason why the fake API server is not listening.
package enum FakeAPIServerError: Error, Equatable, CustomStringConvertible {
    case stopped
    case portTaken(Int)

    package var description: String {
        switch self {
        case .stopped: "the practice cluster has stopped before it listened: start it again"
        case .portTaken(let port):
            "the practice cluster cannot listen on port \(port) of 127.0.0.1: choose another port, or 0 for any"
        }
    }
}
