import Config
import Foundation
import HTTP
import Support

/// An order as it came, before anything of it is believed.
struct IncomingOrder: Sendable {
    /// Of its file.
    var name: String
    /// The order with its signatures.
    var text: Data
    /// The bundle that it came in; nil where it came alone.
    var bundle: IncomingBundle?
}

/// Files that came with an order, fetched only once the order is believed.
struct IncomingBundle: Sendable {
    var get: @Sendable () async throws -> OrderBundle
}

/// Brings orders in, and reports out. Only this side ever connects.
protocol OrderCourier: Sendable {
    /// Every order that lies there.
    func orders() async throws -> [IncomingOrder]
    /// Leaves a file where the other side finds it, under the site's own folder.
    func deliver(_ data: Data, as path: String) async throws
}

/// Chooses the way by what `orders.from` names.
enum Couriers {
    /// - Parameters:
    ///   - folder: for the agent's own copies.
    ///   - authorities: a file of certificate authorities that are trusted besides the machine's; nil for none.
    static func courier(
        _ settings: OrderSettings,
        from: String,
        folder: String,
        authorities: String?
    ) -> any OrderCourier {
        if settings.isWebFolder {
            let proxy = URL(string: from).flatMap { WebProxy.named(for: $0, in: ProcessInfo.processInfo.environment) }
            var way = HTTPWay.asking(trusting: authorities, by: proxy)
            way.silence = .seconds(60)
            return WebCourier(
                url: from,
                reports: settings.reports.map { $0.hasSuffix("/") ? $0 : "\($0)/" },
                folder: "\(folder)/web",
                client: HTTPClient(way)
            )
        }
        return settings.isRepository
            ? GitCourier(url: from, branch: settings.branch, reports: settings.reports, folder: "\(folder)/repository")
            : FolderCourier(from: from, reports: settings.reports)
    }
}

/// A folder: a share, or a stick that somebody carries.
struct FolderCourier: OrderCourier {
    let from: String
    let reports: String?

    func orders() async throws -> [IncomingOrder] {
        let folder = URL(fileURLWithPath: from)
        let keys: [URLResourceKey] = [.isRegularFileKey, .fileSizeKey]
        // A stick that is not there has no orders.
        let files =
            tryOrLog { try FileManager.default.contentsOfDirectory(at: folder, includingPropertiesForKeys: keys) } ?? []
        return files.sorted { $0.path < $1.path }.compactMap { file in
            // Links may lead anywhere.
            guard let values = tryOrLog({ try file.resourceValues(forKeys: Set(keys)) }), values.isRegularFile == true
            else {
                return nil
            }
            return Self.order(in: file, size: values.fileSize ?? 0)
        }
    }

    private static func order(in file: URL, size: Int) -> IncomingOrder? {
        switch file.pathExtension {
        case "order":
            guard size <= OrderFile.limit, let data = tryOrLog({ try Data(contentsOf: file) }) else { return nil }
            return IncomingOrder(name: file.lastPathComponent, text: data)
        case "bundle":
            let bundle = OrderBundle(path: file.path)
            // One that is still being copied has no whole order yet, or will be read again.
            guard let text = tryOrLog({ try bundle.orderText() }) else { return nil }
            return IncomingOrder(name: file.lastPathComponent, text: text, bundle: IncomingBundle { bundle })
        default: return nil
        }
    }

    func deliver(_ data: Data, as path: String) async throws {
        guard let reports else { return }
        let file = URL(fileURLWithPath: "\(reports)/\(path)")
        try FileManager.default.createDirectory(at: file.deletingLastPathComponent(), withIntermediateDirectories: true)
        try data.write(to: file, options: .atomic)
    }
}
