import Foundation
import Testing

@testable import Orders

struct FolderOrderTransportTests {
    @Test func `the folder of orders may be a symbolic link, but an order may not`() async throws {
        try await inFolder { folder in
            let files = FileManager.default
            try files.createDirectory(atPath: "\(folder)/stick", withIntermediateDirectories: false)
            try Data("order".utf8).write(to: URL(fileURLWithPath: "\(folder)/stick/1.order"))
            try files.createSymbolicLink(atPath: "\(folder)/stick/2.order", withDestinationPath: "1.order")
            try files.createSymbolicLink(atPath: "\(folder)/orders", withDestinationPath: "stick")
            let orders = try await FolderWorkOrderTransport(from: "\(folder)/orders", reports: nil).orders()
            #expect(orders.map(\.name) == ["1.order"])
        }
    }
}
