import Config
import Foundation
import HTTP
import Support

/// An order as it came, before anything of it is believed.
struct UnverifiedAgentOrder: Sendable {
    /// Of its file.
    var name: String
    /// The order with its signatures.
    var text: Data
    /// The bundle that it came in; nil where it came alone.
    var bundle: IncomingAgentOrderBundle?
}

/// Files that came with an order, fetched only once the order is believed.
struct IncomingAgentOrderBundle: Sendable {
    var fetch: @Sendable () async throws -> AgentOrderBundle
}

/// Brings orders in, and reports out. Only this side ever connects.
protocol OrderTransport: Sendable {
    /// Every order that lies there.
    func orders() async throws -> [UnverifiedAgentOrder]
    /// Leaves a file where the other side finds it, under the site's own folder.
    func deliver(_ data: Data, as path: String) async throws
}

/// Chooses the way by what `orders.from` names.
enum OrderTransportFactory {
    /// - Parameters:
    ///   - folder: for the agent's own copies.
    ///   - authorities: a file of certificate authorities that are trusted besides the machine's; nil for none.
    static func make(
        _ settings: RemoteAgentSettings,
        from: String,
        folder: String,
        authorities: String?
    ) -> any OrderTransport {
        if settings.isWebFolder {
            let proxy = URL(string: from).flatMap {
                HTTPProxyResolver.proxyURL(for: $0, in: ProcessInfo.processInfo.environment)
            }
            var httpOptions = HTTPOptions.forQueries(trusting: authorities, proxy: proxy)
            httpOptions.idleTimeout = .seconds(60)
            return HTTPOrderTransport(
                url: from,
                reports: settings.reports.map { $0.hasSuffix("/") ? $0 : "\($0)/" },
                folder: "\(folder)/web",
                client: HTTPClient(httpOptions)
            )
        }
        return settings.isRepository
            ? GitOrderTransport(
                url: from,
                branch: settings.branch,
                reports: settings.reports,
                folder: "\(folder)/repository"
            )
            : FolderOrderTransport(from: from, reports: settings.reports)
    }
}

/// A folder: a share, or a stick that somebody carries.
struct FolderOrderTransport: OrderTransport {
    let from: String
    let reports: String?

    func orders() async throws -> [UnverifiedAgentOrder] {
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

    private static func order(in file: URL, size: Int) -> UnverifiedAgentOrder? {
        switch file.pathExtension {
        case "order":
            guard size <= AgentOrderFile.maxBytes, let data = tryOrLog({ try Data(contentsOf: file) }) else {
                return nil
            }
            return UnverifiedAgentOrder(name: file.lastPathComponent, text: data)
        case "bundle":
            let bundle = AgentOrderBundle(path: file.path)
            // One that is still being copied has no whole order yet, or will be read again.
            guard let text = tryOrLog({ try bundle.orderText() }) else { return nil }
            return UnverifiedAgentOrder(
                name: file.lastPathComponent,
                text: text,
                bundle: IncomingAgentOrderBundle { bundle }
            )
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
