import ClusterModel
import Foundation
import Testing

@testable import Agent
@testable import Orders

struct OrderTests {
    private static let now = Instant(milliseconds: 1_797_700_000_000)
    private static let end = now + .seconds(60)

    private static func order(serial: Int = 5, cluster: String = "c1", notBefore: Instant? = nil) -> WorkOrder {
        WorkOrder(serial: serial, action: .run, cluster: cluster, notBefore: notBefore, notAfter: end, plan: "{}")
    }

    private static func site(_ now: Instant = now, last: Int = 4, latest: Instant = now) -> WorkOrder.ValidationContext
    {
        WorkOrder.ValidationContext(lastSerial: last, cluster: "c1", now: now, latestSeenTime: latest)
    }

    @Test func `an order is accepted only once, within its validity period, and for its own cluster`() throws {
        try Self.order().validate(Self.site())
        let refused: [(WorkOrder, WorkOrder.ValidationContext, String)] = [
            (Self.order(serial: 4), Self.site(), "was already used"),
            (Self.order(serial: 3), Self.site(), "was already used"),
            (Self.order(cluster: "c2"), Self.site(), "is for cluster c2, but this cluster is c1"),
            (Self.order(), Self.site(Self.end), "expired at"),
            (Self.order(notBefore: Self.now + .seconds(9)), Self.site(), "is not valid until"),
            (
                Self.order(), Self.site(latest: Self.now + .seconds(3600)),
                "correct the clock or, if it is already correct"
            ),
        ]
        for (order, site, reason) in refused {
            let refusal = #expect(throws: WorkOrderRejectedError.self) { try order.validate(site) }
            #expect(refusal?.description.contains(reason) == true, "\(reason): \(refusal?.description ?? "")")
        }
    }

    @Test(arguments: [WorkOrder.Action.pause, .abort, .revoke])
    func `a stop order needs the right cluster, but no new serial, valid date or correct clock`(
        action: WorkOrder.Action
    ) throws {
        var order = WorkOrder(serial: 4, action: action, cluster: "c1", notAfter: Self.now + .seconds(-1))
        try order.validate(Self.site(latest: Self.now + .seconds(3600)))
        order.cluster = "c2"
        #expect(throws: WorkOrderRejectedError.self) { try order.validate(Self.site()) }
    }

    private static func signed(_ serial: Int, _ action: WorkOrder.Action) throws -> (WorkOrder, SignedDocument) {
        let order = WorkOrder(serial: serial, action: action, cluster: "c1", notAfter: end)
        return (order, try SignedDocument(order))
    }

    @Test func `a stop order is executed once, and never stops work of a newer order`() throws {
        var record = try PersistedAgentState.read(from: "/nowhere/agent.json")
        for (order, text) in try [Self.signed(3, .maintain), Self.signed(5, .resume), Self.signed(7, .check)] {
            record.markAccepted(order, text)
        }
        func awaited(_ action: WorkOrder.Action, standing: Int? = 3) throws -> [Int] {
            try (1...8).filter { serial in
                let (order, text) = try Self.signed(serial, action)
                return record.isPending(stop: order, text, standing: standing)
            }
        }
        #expect(try awaited(.revoke) == [3, 4, 5, 6, 7, 8] && awaited(.revoke, standing: nil) == [8])
        #expect(try awaited(.pause) == [5, 6, 7, 8])
        let (order, text) = try Self.signed(6, .pause)
        record.markAccepted(order, text)
        #expect(try awaited(.pause) == [5, 7, 8] && awaited(.abort) == [5, 6, 7, 8])
        #expect(record.serial == 7)
    }

    @Test func `the agent state of an older release prevents a replay of its orders`() throws {
        let (last, text) = try Self.signed(4, .abort)
        let file = FileManager.default.temporaryDirectory.appending(path: UUID().uuidString)
        defer { try? FileManager.default.removeItem(at: file) }
        var older = PersistedAgentState()
        (older.serial, older.lastOrderDigest) = (4, text.digest)
        var json = try #require(JSONSerialization.jsonObject(with: JSONEncoder().encode(older)) as? [String: Any])
        for key in ["version", "lastStart", "cancelledSerial", "stops", "acceptedOrders"] { json[key] = nil }
        try JSONSerialization.data(withJSONObject: json).write(to: file)
        let record = try PersistedAgentState.read(from: file.path)
        let (earlier, other) = (try Self.signed(3, .pause), try Self.signed(4, .pause))
        #expect(!record.isPending(stop: last, text, standing: nil))
        #expect(!record.isPending(stop: earlier.0, earlier.1, standing: nil))
        #expect(record.isPending(stop: other.0, other.1, standing: nil))
    }

    @Test func `a standing order shows its validity, and is read in every version`() throws {
        var (order, _) = try Self.signed(5, .maintain)
        #expect(
            order.validityText
                == "valid until it is revoked, provided that the site accepts the order before \(Self.end)"
        )
        let until = Self.now + .seconds(30)
        order.setExpiry(at: until)
        #expect(order.validityText == "valid until \(until), provided that the site accepts the order before \(until)")
        #expect(order.apiVersion == "evenkeel/v4")
        for version in 1...4 {
            order.apiVersion = "evenkeel/v\(version)"
            try SignedDocument(order).read(WorkOrder.self).validate(Self.site())
        }
    }

    @Test func `only signatures may follow the signed text`() throws {
        var text = try SignedDocument(Self.order())
        for name in ["one", "two"] { text.add("-----BEGIN SSH SIGNATURE-----\n\(name)\n-----END SSH SIGNATURE-----") }
        let again = try SignedDocument(fileContents: text.fileContents)
        #expect(again == text && again.signatures.count == 2)
        #expect(try again.read(WorkOrder.self) == Self.order())
        #expect(throws: WorkOrderRejectedError.self) {
            try SignedDocument(fileContents: text.fileContents + Data("more".utf8))
        }
        #expect(throws: WorkOrderRejectedError.self) {
            try SignedDocument(payload: Data("{".utf8)).read(WorkOrder.self)
        }
    }
}
