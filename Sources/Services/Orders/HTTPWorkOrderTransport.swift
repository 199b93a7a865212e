import ClusterModel
import Config
package import Foundation
import HTTP
import Monitoring
import Support

/// Fetches the agent's signed instructions from a web server, and uploads its reports with PUT. The server's
/// `orders.txt` lists the files to fetch, one on each line.
package struct HTTPWorkOrderTransport: WorkOrderTransport {
    /// The URL of the folder, with a trailing slash.
    let url: String
    /// Has a trailing slash. Nil if no reports are sent.
    let reportsURL: String?
    /// The local folder for cached and partial downloads.
    let folder: String
    let client: HTTPClient

    package static let indexFileName = "orders.txt"
    private static let maxIndexBytes = 1 << 20
    private static let requestTimeout = Duration.seconds(600)
    /// The timeout for downloading a tar bundle. After a timeout, the download continues at the next poll.
    private static let bundleTimeout = Duration.seconds(3600)

    // MARK: Orders

    package func orders() async throws -> [WorkOrderAwaitingSignatureCheck] {
        let list = try await read(Self.indexFileName, upTo: Self.maxIndexBytes)
        let names = String(decoding: list, as: UTF8.self).split(whereSeparator: \.isNewline).map(String.init)
        var found: [WorkOrderAwaitingSignatureCheck] = []
        for name in Set(names).sorted() where Self.isSafeName(name) {
            if WorkOrderAwaitingSignatureCheck.isTextFile(name) {
                found.append(WorkOrderAwaitingSignatureCheck(name: name, text: try await fetchCached(name)))
            } else if name.hasSuffix(".bundle"), let text = try await orderText(of: name) {
                let bundle = WorkOrderBundleFetcher { try await download(name, size: maxBundleBytes(of: text)) }
                found.append(WorkOrderAwaitingSignatureCheck(name: name, text: text, bundle: bundle))
            }
        }
        return found
    }

    /// True if the file name cannot point outside the orders folder, and needs no escaping in a URL.
    private static func isSafeName(_ name: String) -> Bool {
        !name.hasPrefix(".") && name.utf8.count <= 200
            && name.utf8.allSatisfy { byte in
                let letter = byte | 0x20
                return (0x61...0x7A).contains(letter) || (0x30...0x39).contains(byte)
                    || [0x2D, 0x2E, 0x5F].contains(byte)
            }
    }

    /// Fetches an order (a signed instruction) and caches it. Uses the HTTP ETag to download the order again only if it
    /// has changed.
    private func fetchCached(_ name: String) async throws -> Data {
        let (file, tagFile) = ("\(folder)/\(name)", "\(folder)/\(name).tag")
        let cached = FileManager.default.contents(atPath: file)
        let tag = cached == nil ? nil : tryOrLog { try String(contentsOfFile: tagFile, encoding: .utf8) }
        let response = try await exchange(
            HTTPRequest(
                .GET,
                url + name,
                headers: tag.map { [("If-None-Match", $0)] } ?? [],
                timeout: Self.requestTimeout
            ),
            upTo: WorkOrderFile.maxBytes
        )
        if response.status == 304, let cached { return cached }
        guard response.status == 200 else { throw statusError(name, response.status) }
        let text = Data(response.bytes)
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
        // Remove the ETag first, so that a crash never leaves a file with the wrong ETag.
        tryOrLog { try FileManager.default.removeItem(atPath: tagFile) }
        try text.write(to: URL(fileURLWithPath: file), options: .atomic)
        if let new = response.head.headers["etag"] { try Data(new.utf8).write(to: URL(fileURLWithPath: tagFile)) }
        return text
    }

    private func read(_ name: String, upTo size: Int) async throws -> Data {
        let response = try await exchange(HTTPRequest(.GET, url + name, timeout: Self.requestTimeout), upTo: size)
        guard response.status == 200 else { throw statusError(name, response.status) }
        return Data(response.bytes)
    }

    private func exchange(_ request: HTTPRequest, upTo size: Int) async throws -> HTTPResponse {
        try await withUserErrors(request.url) { try await client.send(request, maxResponseBytes: size) }
    }

    private func statusError(_ name: String, _ status: Int) -> UserError {
        UserError(
            "\(url.urlWithoutSecrets)\(name): the server returned \(status); check that `orders.from` is the URL of the directory that contains this file"
        )
    }

    private func withUserErrors<Value>(_ target: String, _ work: () async throws -> Value) async throws -> Value {
        do { return try await work() } catch let error as HTTPError {
            throw UserError(
                ConnectionErrorMessage(error, to: target).map { "\($0)" } ?? "\(target.urlWithoutSecrets): \(error)"
            )
        }
    }

    // MARK: Bundles

    /// Downloads only the signed instruction at the start of a tar bundle. Nil if the file is not a bundle.
    private func orderText(of name: String) async throws -> Data? {
        try await withUserErrors(url + name) {
            try await client.stream(HTTPRequest(.GET, url + name, timeout: Self.requestTimeout)) { head, body in
                guard head.status == 200 else { throw statusError(name, head.status) }
                var bytes: [UInt8] = []
                var end = TarHeader.size
                while bytes.count < end, let chunk = try await body.next() {
                    bytes += chunk
                    guard end == TarHeader.size, bytes.count >= end else { continue }
                    guard let header = TarHeader(Array(bytes[..<end])), header.size <= WorkOrderFile.maxBytes else {
                        return nil
                    }
                    end += header.size
                }
                return bytes.count < end ? nil : Data(bytes[TarHeader.size..<end])
            }
        }
    }

    /// Returns the maximum size of a tar bundle, computed from the file list in its signed instruction.
    private func maxBundleBytes(of text: Data) throws -> Int {
        let files = try SignedDocument(fileContents: text).read(WorkOrder.self).allFiles
        // In a tar archive, each file also needs a header and padding. Some tar programs also end the archive with 10
        // kB of zeros.
        return files.reduce(text.count + (32 << 10)) { $0 + $1.bytes + 2 * TarHeader.size }
    }

    /// Downloads a tar bundle, and resumes an interrupted download.
    private func download(_ name: String, size: Int) async throws -> WorkOrderBundle {
        let path = "\(folder)/\(name)"
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
        let exists = FileManager.default.fileExists(atPath: path)
        guard exists || FileManager.default.createFile(atPath: path, contents: nil),
            let file = FileHandle(forWritingAtPath: path)
        else { throw UserError("cannot write \(path)") }
        defer { tryOrLog { try file.close() } }
        var downloadedBytes = Int(try file.seekToEnd())
        let range = downloadedBytes > 0 ? [("Range", "bytes=\(downloadedBytes)-")] : []
        let request = HTTPRequest(.GET, url + name, headers: range, timeout: Self.bundleTimeout)
        try await withUserErrors(url + name) {
            try await client.stream(request) { head, body in
                // HTTP status 416 (Range Not Satisfiable) means that no bytes are left to download, so the local file
                // is already complete.
                if head.status == 416 { return }
                guard [200, 206].contains(head.status) else { throw statusError(name, head.status) }
                if head.status == 200 {
                    try file.truncate(atOffset: 0)
                    downloadedBytes = 0
                }
                while let chunk = try await body.next() {
                    downloadedBytes += chunk.count
                    guard downloadedBytes <= size else {
                        try file.truncate(atOffset: 0)
                        throw WorkOrderRejectedError(
                            "the download is larger than the order specifies",
                            isTemporary: true
                        )
                    }
                    try file.write(contentsOf: chunk)
                }
            }
        }
        var bundle = WorkOrderBundle(path: path)
        bundle.isTemporaryCopy = true
        return bundle
    }

    // MARK: Reports

    package func deliver(_ data: Data, as path: String) async throws {
        guard let reportsURL else { return }
        let request = HTTPRequest(.PUT, reportsURL + path, body: Array(data), timeout: Self.requestTimeout)
        let response = try await exchange(request, upTo: Self.maxIndexBytes)
        guard (200..<300).contains(response.status) else {
            let need =
                response.status == 413
                ? "files of \(data.count >> 10 + 1) KiB" : "PUT uploads, including to new directories"
            throw UserError(
                "\(reportsURL)\(path): the server returned \(response.status); configure the server to accept \(need)"
            )
        }
    }
}
