import Foundation
import Testing

@testable import Orders

/// Tests order bundles. A bundle comes on removable media, so its content is not trusted.
struct OrderBundleTests {
    /// A bundle with two files, one of which is empty.
    private static func bundle(in folder: String) throws -> (WorkOrderBundle, [WorkOrderAttachment]) {
        let files = try [("a", "packages"), ("b", "")].map { name, text in
            try Data(text.utf8).write(to: URL(fileURLWithPath: "\(folder)/\(name)"))
            return try WorkOrderAttachment(path: name, at: "\(folder)/\(name)")
        }
        let bundle = WorkOrderBundle(path: "\(folder)/1.bundle")
        try bundle.write(Data("order".utf8), files.map { ($0, "\(folder)/\($0.path)") })
        return (bundle, files)
    }

    @Test func `unpacking a bundle returns the order and its files`() async throws {
        try await inFolder { folder in
            let (bundle, files) = try Self.bundle(in: folder)
            #expect(try bundle.orderText() == Data("order".utf8))
            try bundle.unpack(files.map { ($0, "\(folder)/out/\($0.path)") })
            #expect(files.allSatisfy { $0.matchesFile(at: "\(folder)/out/\($0.path)") })
        }
    }

    @Test func `a truncated or corrupted bundle never unpacks a wrong file`() async throws {
        try await inFolder { folder in
            let (bundle, files) = try Self.bundle(in: folder)
            let whole = try Data(contentsOf: URL(fileURLWithPath: bundle.path))
            for offset in stride(from: 0, to: whole.count, by: 7) {
                var changed = whole
                changed[offset] ^= 0x40
                for data in [changed, whole[..<offset]] {
                    try data.write(to: URL(fileURLWithPath: bundle.path))
                    try? bundle.unpack(files.map { ($0, "\(folder)/out/\($0.path)") })
                    for file in files where FileManager.default.fileExists(atPath: "\(folder)/out/\(file.path)") {
                        #expect(file.matchesFile(at: "\(folder)/out/\(file.path)"), "\(offset)")
                    }
                    try? FileManager.default.removeItem(atPath: "\(folder)/out")
                }
            }
        }
    }

    @Test func `an order names no file outside of its folder`() throws {
        let digest = String(repeating: "a", count: 64)
        let good = ["/srv/packages.tar", "tools/a..b"].map { WorkOrderAttachment(path: $0, sha256: digest, bytes: 1) }
        #expect(good.allSatisfy { $0.isValid })
        let odd = [
            WorkOrderAttachment(path: "../../etc/passwd", sha256: digest, bytes: 1),
            WorkOrderAttachment(path: "", sha256: digest, bytes: 1),
            WorkOrderAttachment(path: "a", sha256: "../a", bytes: 1),
            WorkOrderAttachment(path: "a", sha256: digest, bytes: -1),
        ]
        #expect(!odd.contains { $0.isValid })
    }
}
