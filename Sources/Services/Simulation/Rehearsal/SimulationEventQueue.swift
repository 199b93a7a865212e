package import ClusterModel
import HeapModule

/// The virtual time of a simulated cluster, and its queue of scheduled events.
struct SimulationEventQueue: Sendable {
    fileprivate struct Entry: Comparable, Sendable {
        var at: Instant
        var order: Int
        var event: SimulatedCluster.Event

        static func < (left: Entry, right: Entry) -> Bool { (left.at, left.order) < (right.at, right.order) }
        static func == (left: Entry, right: Entry) -> Bool { left.order == right.order }
    }

    fileprivate(set) var now = SimulatedCluster.start
    fileprivate var events = Heap<Entry>()
    private var order = 0

    mutating func schedule(_ event: SimulatedCluster.Event, at instant: Instant) {
        order += 1
        events.insert(Entry(at: instant, order: order, event: event))
    }
}

extension SimulatedCluster {
    package enum Event: Sendable {
        case gone(pod: Int)
        case ready(pod: Int, visit: Int)
        /// The machine of a node fails, and does not come back by itself.
        case machineFails(node: Int)
        /// A node is deleted, together with its machine.
        case deleted(node: Int)
        /// The cluster stops waiting for a failed node, and removes the node's pods.
        case abandoned(node: Int)
        /// Another maintenance tool has finished a node. Used only when that tool is simulated for comparison with
        /// Evenkeel.
        case maintenanceDone(node: Int)
        /// Another maintenance tool retries a refused eviction. Used only when that tool is simulated for comparison
        /// with Evenkeel.
        case evictionRetry(pod: Int)
    }

    package static let start = Instant(milliseconds: 1_800_000_000_000)

    /// Converts seconds since the start of the simulation to an instant of virtual time.
    static func instant(_ seconds: Double) -> Instant { start + .milliseconds(Int64(seconds * 1000)) }

    package var now: Instant { clock.now }

    package var nextEvent: Instant? { clock.events.min?.at }

    package mutating func schedule(_ event: Event, after seconds: Double) {
        clock.schedule(event, at: moment(after: seconds))
    }

    func moment(after seconds: Double) -> Instant {
        guard let beat = times.timeResolution else { return now + .milliseconds(Int64(seconds * 1000)) }
        let passed = now.since(Self.start) / .seconds(1) + seconds
        return max(now, Self.instant((passed / beat).rounded() * beat))
    }

    /// Advances time to the next event, performs it, and returns it.
    package mutating func performNextEvent() -> Event? {
        guard let entry = clock.events.popMin() else { return nil }
        clock.now = max(now, entry.at)
        switch entry.event {
        case .gone(let pod): finishTermination(pod)
        case .ready(let pod, let visit): if moveCounts[pod] == visit { recover(pod) }
        case .machineFails(let node): takeMachineDown(node)
        case .deleted(let node): delete(node)
        case .abandoned(let node): if faults.dead[node] == entry.at { removePodsOfFailedNode(node) }
        case .maintenanceDone, .evictionRetry: break
        }
        return entry.event
    }

    /// Performs all events until `instant`.
    ///
    /// - Returns: the time of the next event.
    package mutating func advance(to instant: Instant) -> Instant? {
        while let next = nextEvent, next <= instant { _ = performNextEvent() }
        clock.now = max(now, instant)
        return nextEvent
    }
}
