import ClusterModel
import Foundation
import Testing

@testable import Orders

struct OrderTests {
    private static let now = Instant(milliseconds: 1_797_700_000_000)
    private static let end = now + .seconds(60)

    private static func order(serial: Int = 5, cluster: String = "c1", notBefore: Instant? = nil) -> Order {
        Order(serial: serial, action: .run, cluster: cluster, notBefore: notBefore, notAfter: end, plan: "{}")
    }

    private static func site(_ now: Instant = now, last: Int = 4, latest: Instant = now) -> Order.Circumstances {
        Order.Circumstances(lastSerial: last, cluster: "c1", now: now, latest: latest)
    }

    @Test func `an order is followed once, in its time, and on its own cluster`() throws {
        try Self.order().check(Self.site())
        let refused: [(Order, Order.Circumstances, String)] = [
            (Self.order(serial: 4), Self.site(), "was used already"),
            (Self.order(serial: 3), Self.site(), "was used already"),
            (Self.order(cluster: "c2"), Self.site(), "is for another cluster"),
            (Self.order(), Self.site(Self.end), "has expired"),
            (Self.order(notBefore: Self.now + .seconds(9)), Self.site(), "is not valid before"),
            (Self.order(), Self.site(latest: Self.now + .seconds(3600)), "set it right"),
        ]
        for (order, site, reason) in refused {
            let refusal = #expect(throws: OrderRefusal.self) { try order.check(site) }
            #expect(refusal?.description.contains(reason) == true, "\(reason): \(refusal?.description ?? "")")
        }
    }

    @Test func `signatures stand below the text, and nothing else may`() throws {
        var text = try SignedText(Self.order())
        for name in ["one", "two"] { text.add("-----BEGIN SSH SIGNATURE-----\n\(name)\n-----END SSH SIGNATURE-----") }
        let again = try SignedText(file: text.file)
        #expect(again == text && again.signatures.count == 2)
        #expect(try again.read(Order.self) == Self.order())
        #expect(throws: OrderRefusal.self) { try SignedText(file: text.file + Data("more".utf8)) }
        #expect(throws: OrderRefusal.self) { try SignedText(payload: Data("{".utf8)).read(Order.self) }
    }
}
