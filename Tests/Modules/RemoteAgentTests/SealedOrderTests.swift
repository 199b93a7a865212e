import ClusterModel
import Foundation
import PlanModel
import Testing

@testable import Orders

/// Tests an order for three sites with one cluster ID.
struct SealedOrderTests {
    private static let names = ["busan", "daegu", "ulsan"]

    private func makeOrder(at path: String = "") throws -> WorkOrderFile {
        let now = Instant(milliseconds: 0)
        var order = WorkOrder(serial: 1, action: .run, cluster: "", notAfter: now)
        order.staged = StagedWork(playbook: PlaybookStoredInPlan(file: "patch", text: ""), waitSeconds: 0)
        let sites = Self.names.enumerated().map { index, name in
            OrderRecipient(name: name, cluster: "same", serial: 5 + index, stage: index + 1, waiver: "only at \(name)")
        }
        order.address(to: sites, asGroup: true, at: now)
        return try WorkOrderFile(order, salt: [1, 2, 3], path: path)
    }

    @Test(arguments: names) func `a site gets its own serial number and waivers, and no word about the others`(
        site: String
    ) throws {
        let text = try makeOrder().text(for: site)
        let own = try text.read(WorkOrder.self).resolved(at: site, cluster: "same")
        #expect(
            own.staged?.waivers == ["only at \(site)"] && own.serial == 4 + (own.recipient?.stage ?? 0)
                && own.stageCount == 3
        )
        for other in Self.names where other != site { #expect(text.fileContents.range(of: Data(other.utf8)) == nil) }
        #expect(throws: WorkOrderRejectedError.self) {
            try text.read(WorkOrder.self).resolved(at: "jeju", cluster: "same")
        }
        #expect(throws: WorkOrderRejectedError.self) {
            try text.read(WorkOrder.self).resolved(at: site, cluster: "other")
        }
    }

    @Test(arguments: [
        ("\"daegu\"", "\"jeju\""), ("\"daegu\"", "\"busan\""), ("FOR THE DESK", ""),
    ])
    func `a signer cannot be shown other sites than those that are signed`(
        old: String,
        new: String
    ) async throws {
        try await inFolder { folder in
            let path = folder + "/up.order"
            try makeOrder(at: path).write()
            #expect(try WorkOrderFile(path).order.sites?.map(\.name) == Self.names)
            try String(contentsOfFile: path, encoding: .utf8).replacing(old, with: new).write(
                toFile: path,
                atomically: true,
                encoding: .utf8
            )
            #expect(throws: (any Error).self) { try WorkOrderFile(path) }
        }
    }

    @Test(arguments: ["only at ulsan", "anything"])
    func `a site's own copy in a stored file counts only if it says the same as the order`(waiver: String) async throws
    {
        try await inFolder { folder in
            let (path, file) = (folder + "/up.order", try makeOrder())
            var site = try #require(file.order.sites?.last)
            site.waivers = [waiver]
            let copy = try SignedDocument(file.order.part(of: site))
            let list = Self.names.map { name in
                [
                    "name": name, "cluster": "same",
                    "copy": name == site.name ? String(decoding: copy.fileContents, as: UTF8.self) : nil,
                ]
            }
            let deskPart = try Data("\(SignedDocument.deskPartMarker)\n".utf8) + JSONEncoder().encode(list)
            try (file.text.fileContents + deskPart).write(to: URL(filePath: path))
            #expect((try? WorkOrderFile(path))?.digest(at: site.name) == (waiver == "anything" ? nil : copy.digest))
        }
    }

    @Test func `ssh-keygen accepts the signature of the desk key`() async throws {
        let key = try #require(GeneratedKey(secret: Array(0..<32)))
        let text = try key.signing(SignedDocument(payload: Data("start\n".utf8)), as: .stage)
        try await inFolder { folder in
            try "desk \(key.publicKey)\n".write(toFile: folder + "/signers", atomically: true, encoding: .utf8)
            #expect(
                try await WorkOrderSignatures.signersByKeygen(of: text, as: .stage, allowed: folder + "/signers") == [
                    "desk"
                ]
            )
            #expect(
                try await WorkOrderSignatures.signersByKeygen(of: text, as: .order, allowed: folder + "/signers") == []
            )
        }
    }
}

extension OrderRecipient {
    fileprivate init(name: String, cluster: String, serial: Int, stage: Int, waiver: String) {
        self.init(name: name, cluster: cluster, serial: serial)
        (self.stage, waivers) = (stage, [waiver])
    }
}
