package import Config
package import Foundation
import HTTP
import Support

/// An order (a signed instruction for the agent) that was fetched, but whose signatures are not yet verified.
package struct WorkOrderAwaitingSignatureCheck: Sendable {
    /// The name of the order's file.
    package var name: String
    /// The order with its signatures.
    package var text: Data
    /// The archive with the order (a signed instruction for the agent) and its files. Nil if the order came as a plain
    /// file.
    package var bundle: WorkOrderBundleFetcher?

    /// True for a ``StageSignal``, which travels with the orders.
    package var isSignal: Bool { name.hasSuffix(StageSignal.fileSuffix) }

    /// True for the files that are fetched whole.
    package static func isTextFile(_ name: String) -> Bool {
        name.hasSuffix(".order") || name.hasSuffix(StageSignal.fileSuffix)
    }
}

/// The files that come with an order (a signed instruction for the agent). The files are fetched only after the order
/// is verified.
package struct WorkOrderBundleFetcher: Sendable {
    package var fetch: @Sendable () async throws -> WorkOrderBundle
}

/// Fetches orders (signed instructions) for the agent, and delivers the agent's reports. The agent opens all
/// connections itself, and accepts none from outside.
package protocol WorkOrderTransport: Sendable {
    /// Fetches all orders (signed instructions) from the configured source, such as a Git repository or a folder.
    func orders() async throws -> [WorkOrderAwaitingSignatureCheck]
    /// Delivers a file to the destination for the agent's reports. Each agent has its own folder at the destination,
    /// and `path` starts with that folder's name.
    func deliver(_ data: Data, as path: String) async throws
}

/// Chooses how the agent fetches its orders (signed instructions): with Git, over HTTP or from a folder. The choice
/// depends on the setting `orders.from`.
package enum WorkOrderTransportFactory {
    /// Creates the transport for the address or folder `from`.
    ///
    /// - Parameters:
    ///   - folder: where the agent keeps its local copies.
    ///   - authorities: a file with additional CA certificates.
    package static func make(
        _ settings: RemoteAgentSettings,
        from: String,
        folder: String,
        authorities: String?
    ) -> any WorkOrderTransport {
        if settings.isWebFolder {
            let proxy = URL(string: from).flatMap {
                HTTPProxyResolver.proxyURL(for: $0, in: ProcessInfo.processInfo.environment)
            }
            var httpOptions = HTTPOptions.forQueries(extraCAFile: authorities, proxy: proxy)
            httpOptions.idleTimeout = .seconds(60)
            return HTTPWorkOrderTransport(
                url: from,
                reportsURL: settings.reportDestination.map { $0.hasSuffix("/") ? $0 : "\($0)/" },
                folder: "\(folder)/web",
                client: HTTPClient(httpOptions)
            )
        }
        return settings.isRepository
            ? GitWorkOrderTransport(
                url: from,
                branch: settings.branch,
                reportsBranch: settings.reportDestination,
                folder: "\(folder)/repository"
            )
            : FolderWorkOrderTransport(from: from, reports: settings.reportDestination)
    }
}

/// Exchanges orders (signed instructions for the agent) and reports through a folder, such as a network share or a USB
/// drive.
struct FolderWorkOrderTransport: WorkOrderTransport {
    let from: String
    let reports: String?

    func orders() async throws -> [WorkOrderAwaitingSignatureCheck] {
        // Foundation lists nothing for a symbolic link to a folder.
        let folder = URL(fileURLWithPath: from).resolvingSymlinksInPath()
        let keys: [URLResourceKey] = [.isRegularFileKey, .fileSizeKey]
        // A missing folder is treated as empty, not as an error. For example, a USB drive might be unplugged.
        let files =
            tryOrLog { try FileManager.default.contentsOfDirectory(at: folder, includingPropertiesForKeys: keys) } ?? []
        return files.sorted { $0.path < $1.path }.compactMap { file in
            // Skip symbolic links, because they could point anywhere.
            guard let values = tryOrLog({ try file.resourceValues(forKeys: Set(keys)) }), values.isRegularFile == true
            else {
                return nil
            }
            return Self.order(in: file, size: values.fileSize ?? 0)
        }
    }

    private static func order(in file: URL, size: Int) -> WorkOrderAwaitingSignatureCheck? {
        switch file.pathExtension {
        case _ where WorkOrderAwaitingSignatureCheck.isTextFile(file.lastPathComponent):
            guard size <= WorkOrderFile.maxBytes, let data = tryOrLog({ try Data(contentsOf: file) }) else {
                return nil
            }
            return WorkOrderAwaitingSignatureCheck(name: file.lastPathComponent, text: data)
        case "bundle":
            let bundle = WorkOrderBundle(path: file.path)
            // Skip an archive that is still being copied. The next poll reads it again.
            guard let text = tryOrLog({ try bundle.orderText() }) else { return nil }
            return WorkOrderAwaitingSignatureCheck(
                name: file.lastPathComponent,
                text: text,
                bundle: WorkOrderBundleFetcher { bundle }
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
