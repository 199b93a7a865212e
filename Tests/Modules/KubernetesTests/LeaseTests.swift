import BackendAPI
import ClusterModel
import TestClocks
import Testing

struct LeaseTests {
    private static let collection = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases"
    private static let get = "GET \(collection)/evenkeel"
    private static let put = "PUT \(collection)/evenkeel"
    private static let post = "POST \(collection)"
    private static let done = StubResponse.json("{\"kind\":\"Lease\"}")

    private static func lease(
        _ holder: String,
        renewed: Instant,
        seconds: Int = 60,
        acquired: String = "2026-11-25T00:00:00.000000Z"
    ) -> StubResponse {
        let moment = "\(renewed)".replacing("Z", with: "000Z")
        return .json(
            "{\"kind\":\"Lease\",\"metadata\":{\"name\":\"evenkeel\",\"resourceVersion\":\"5\"},\"spec\":{"
                + "\"holderIdentity\":\"\(holder)\",\"leaseDurationSeconds\":\(seconds),\"leaseTransitions\":2,"
                + "\"acquireTime\":\"\(acquired)\",\"renewTime\":\"\(moment)\"}}"
        )
    }

    @Test func `the first holder creates the Lease`() async throws {
        let time = AutoAdvancingClock()
        try await StubAPIServer.withClient([Self.post: [Self.done]], time: time) { client, api in
            let seen = try await client.acquireLease(holder: "run-1", duration: .seconds(60))
            #expect(seen == .held)
            let moment = "\(time.now)".replacing("Z", with: "000Z")
            #expect(
                api.requests(Self.post).map(\.body) == [
                    #"{"apiVersion":"coordination.k8s.io/v1","kind":"Lease","metadata":{"name":"evenkeel","namespace":"kube-system"},"#
                        + #""spec":{"holderIdentity":"run-1","leaseDurationSeconds":60,"leaseTransitions":0,"#
                        + "\"acquireTime\":\"\(moment)\",\"renewTime\":\"\(moment)\"}}"
                ]
            )
        }
    }

    @Test(arguments: [
        ("run-2", 0, false), ("run-2", 60, false), ("run-2", 61, true), ("run-1", 5, true), ("run-1", 500, true),
        ("", 0, true),
    ])
    func `a Lease belongs to its holder until it expires`(holder: String, age: Int, free: Bool) async throws {
        let time = AutoAdvancingClock()
        let renewed = time.now + .seconds(-age)
        let script = [Self.get: [Self.lease(holder, renewed: renewed)], Self.put: [Self.done]]
        try await StubAPIServer.withClient(script, time: time) { client, api in
            let outcome = try await client.acquireLease(holder: "run-1", duration: .seconds(60))
            #expect(outcome == (free ? .held : .heldBy("run-2", renewed: renewed)))
            #expect(api.requests(Self.put).count == (free ? 1 : 0))
        }
    }

    @Test(arguments: [(61, true), (179, true), (181, false)])
    func `a recently expired Lease is watched for its full duration before it is taken`(
        age: Int,
        isWatched: Bool
    )
        async throws
    {
        let time = AutoAdvancingClock()
        let script = [Self.get: [Self.lease("run-2", renewed: time.now + .seconds(-age))], Self.put: [Self.done]]
        try await StubAPIServer.withClient(script, time: time) { client, _ in
            let outcome = try await client.acquireLease(holder: "run-1", duration: .seconds(60))
            #expect(outcome == .held)
            #expect(time.waits.reduce(.zero, +) == .seconds(isWatched ? 60 : 0))
        }
    }

    @Test func `a lease that is renewed is not taken, though its holder's clock is far behind`() async throws {
        let time = AutoAdvancingClock()
        let renewals = [-90, -80].map { Self.lease("run-2", renewed: time.now + .seconds($0)) }
        try await StubAPIServer.withClient([Self.get: renewals, Self.put: [Self.done]], time: time) { client, api in
            let outcome = try await client.acquireLease(holder: "run-1", duration: .seconds(60))
            #expect(outcome == .heldBy("run-2", renewed: time.now + .seconds(-82)))
            #expect(api.requests(Self.put).isEmpty)
        }
    }

    @Test func `a new holder's acquireTime is later than the previous one, even if the clock went back`() async throws {
        let time = AutoAdvancingClock()
        let last = Self.lease("", renewed: time.now, acquired: "2027-01-01T00:00:00.000000Z")
        try await StubAPIServer.withClient([Self.get: [last], Self.put: [Self.done]], time: time) { client, api in
            _ = try await client.acquireLease(holder: "run-1", duration: .seconds(60))
            let body = try #require(api.requests(Self.put).first?.body)
            #expect(body.contains(#""acquireTime":"2027-01-01T00:00:00.001000Z""#), "\(body)")
        }
    }

    @Test func `a renewal keeps acquireTime, and a takeover increments leaseTransitions`() async throws {
        let time = AutoAdvancingClock()
        let old = time.now + .seconds(-500)
        let reads = [Self.lease("run-1", renewed: old), Self.lease("run-2", renewed: old)]
        try await StubAPIServer.withClient([Self.get: reads, Self.put: [Self.done]], time: time) { client, api in
            _ = try await client.acquireLease(holder: "run-1", duration: .seconds(60))
            _ = try await client.acquireLease(holder: "run-3", duration: .seconds(60))
            let bodies = api.requests(Self.put).map(\.body)
            #expect(bodies.map { $0.contains("\"acquireTime\":\"2026-11-25T00:00:00.000000Z\"") } == [true, false])
            #expect(bodies.map { $0.contains("\"leaseTransitions\":3") } == [false, true])
            #expect(bodies.allSatisfy { $0.contains("\"resourceVersion\":\"5\"") })
        }
    }

    @Test func `the loser of a race learns who won`() async throws {
        let time = AutoAdvancingClock()
        let missing = StubResponse.json("{\"kind\":\"Status\",\"reason\":\"NotFound\",\"code\":404}", status: 404)
        let script = [
            Self.get: [missing, Self.lease("run-2", renewed: time.now)],
            Self.post: [try StubResponse.recorded("lease-exists-409")],
        ]
        try await StubAPIServer.withClient(script, time: time) { client, _ in
            let outcome = try await client.acquireLease(holder: "run-1", duration: .seconds(60))
            #expect(outcome == .heldBy("run-2", renewed: time.now))
        }
    }

    @Test func `only the holder releases the Lease, by clearing holderIdentity`() async throws {
        let time = AutoAdvancingClock()
        let script = [Self.get: [Self.lease("run-1", renewed: time.now)], Self.put: [Self.done]]
        try await StubAPIServer.withClient(script, time: time) { client, api in
            try await client.releaseLease(holder: "run-2")
            #expect(api.requests(Self.put).isEmpty)
            try await client.releaseLease(holder: "run-1")
            let body = try #require(api.requests(Self.put).first?.body)
            #expect(body.contains("\"holderIdentity\":\"\",\"leaseDurationSeconds\":1,"))
        }
    }

    /// The clock of Kim's laptop is two minutes ahead of the cluster, so by that clock the Lease has expired.
    @Test func `expiry is checked against the server's clock, not the local one`() async throws {
        let time = AutoAdvancingClock()
        let now = time.now + .seconds(-120)
        var answer = Self.lease("run-2", renewed: now + .seconds(-10))
        answer.headers.append(("Date", Self.httpDate(now)))
        try await StubAPIServer.withClient([Self.get: [answer], Self.put: [Self.done]], time: time) { client, api in
            let outcome = try await client.acquireLease(holder: "cordon-by-kim", duration: .seconds(60))
            #expect(outcome == .heldBy("run-2", renewed: now + .seconds(-10)))
            #expect(api.requests(Self.put).isEmpty)
        }
    }

    private static func httpDate(_ instant: Instant) -> String {
        let text = "\(instant)"
        let months = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"]
        let parts = text.prefix(10).split(separator: "-")
        return "Wed, \(parts[2]) \(months[(Int(parts[1]) ?? 1) - 1]) \(parts[0]) \(text.dropFirst(11).prefix(8)) GMT"
    }
}
