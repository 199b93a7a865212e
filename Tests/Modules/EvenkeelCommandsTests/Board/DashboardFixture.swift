import ClusterModel
import Support
import Synchronization

@testable import EvenkeelCommands

/// Builds the dashboard state of a sample run.
enum DashboardFixture {
    static let start = Instant(milliseconds: 1_797_700_000_000)

    /// - Parameter done: The number of finished nodes. The next node is in maintenance.
    static func state(
        nodes count: Int = 12,
        done: Int,
        run: String = "run-1",
        state: String = "running"
    ) -> DashboardState {
        DashboardState(
            head: DashboardState.RunHeader(
                run: run,
                cluster: "shop",
                title: "Upgrade to v1.36.2",
                state: state,
                stateLabel: "RUNNING",
                stateStyle: "good",
                reason: nil,
                startedAt: start.milliseconds,
                nodesDone: done,
                nodesTotal: count,
                timeLeft: "12 min left",
                next: "evenkeel pause"
            ),
            nodes: (0..<count).map { node($0, done: done) },
            workloads: [
                .init(name: "shop/web", ready: done % 2 == 0 ? 3 : 2, wanted: 3, minReady: 2, isObserved: true),
                .init(name: "data/db", ready: 3, wanted: 3, minReady: nil, isObserved: true),
            ],
            log: (1...(done + 1)).map { .init(number: $0, at: moment($0), text: "worker-\($0): cordoned") }
        )
    }

    private static func node(_ index: Int, done: Int) -> DashboardState.Node {
        let (from, isDone) = (moment(index), index < done)
        let bars: [DashboardState.PhaseBar] = [
            .init(part: "drain", from: from, to: from + 8_000),
            .init(part: "service", from: from + 8_000, to: isDone ? from + 30_000 : nil),
        ]
        return DashboardState.Node(
            node: "worker-\(index + 1)",
            wave: index + 1,
            phase: isDone ? "recovered" : index == done ? "servicing" : "waiting",
            state: index == done ? "in maintenance" : "done",
            since: index > done ? nil : from,
            text: index == done ? "drained; at step 1 of 1" : "done",
            bars: index > done ? [] : bars
        )
    }

    private static func moment(_ index: Int) -> Int64 { start.milliseconds + Int64(index) * 30_000 }
}

/// The complete HTTP response that a client receives for `path`.
func reply(to path: String, by serve: (IncomingHTTPRequest) async -> OutgoingHTTPResponse) async -> String {
    let answer = await serve(IncomingHTTPRequest(path: path))
    let text = Mutex(answer.head)
    try? await answer.body { part in text.withLock { $0 += part } }
    return text.withLock { $0 }
}

/// A run whose dashboard state a test can change.
final class FakeLiveRun: Sendable {
    private let present: Mutex<(state: DashboardState, report: String?)>

    init(_ state: DashboardState) { present = Mutex((state, nil)) }

    var state: DashboardState { present.withLock(\.state) }
    var report: String? { present.withLock(\.report) }

    func set(_ state: DashboardState, report: String? = nil) { present.withLock { $0 = (state, report) } }

    func site(time: some WallClock) -> DashboardRequestHandler {
        DashboardRequestHandler(
            secret: "s3cret",
            time: time,
            currentState: { self.state },
            statusJSON: { "{\"nodesDone\": \(self.state.head.nodesDone)}" },
            reportHTML: { self.report }
        )
    }
}
