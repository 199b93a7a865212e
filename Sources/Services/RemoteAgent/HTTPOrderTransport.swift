import Config
import Foundation
import HTTP
import Monitoring
import Support

/// A folder that any web server shows. Its file `orders.txt` names the orders and bundles in it, one a line. Reports are put
/// there by PUT.
struct HTTPOrderTransport: OrderTransport {
    /// Ends with a slash.
    let url: String
    /// Where reports go, with a slash at its end; nil for none.
    let reports: String?
    /// For bundles that are on their way, and orders that have not changed.
    let folder: String
    let client: HTTPClient

    static let index = "orders.txt"
    /// Of the index, in bytes.
    private static let indexLimit = 1 << 20
    private static let patience = Duration.seconds(600)
    /// One that takes longer is gone on with at the next look.
    private static let bundlePatience = Duration.seconds(3600)

    // MARK: Orders

    func orders() async throws -> [UnverifiedAgentOrder] {
        let list = try await read(Self.index, upTo: Self.indexLimit)
        let names = String(decoding: list, as: UTF8.self).split(whereSeparator: \.isNewline).map(String.init)
        var found: [UnverifiedAgentOrder] = []
        for name in Set(names).sorted() where Self.isPlain(name) {
            if name.hasSuffix(".order") {
                found.append(UnverifiedAgentOrder(name: name, text: try await unchanged(name)))
            } else if name.hasSuffix(".bundle"), let text = try await orderText(of: name) {
                let bundle = IncomingAgentOrderBundle { try await download(name, size: size(of: text)) }
                found.append(UnverifiedAgentOrder(name: name, text: text, bundle: bundle))
            }
        }
        return found
    }

    /// No name leads out of the folder, or needs to be escaped.
    private static func isPlain(_ name: String) -> Bool {
        !name.hasPrefix(".") && name.utf8.count <= 200
            && name.utf8.allSatisfy { byte in
                let letter = byte | 0x20
                return (0x61...0x7A).contains(letter) || (0x30...0x39).contains(byte)
                    || [0x2D, 0x2E, 0x5F].contains(byte)
            }
    }

    /// An order as the server has it, sent again only where it has changed.
    private func unchanged(_ name: String) async throws -> Data {
        let (file, tagFile) = ("\(folder)/\(name)", "\(folder)/\(name).tag")
        let known = FileManager.default.contents(atPath: file)
        let tag = known == nil ? nil : tryOrLog { try String(contentsOfFile: tagFile, encoding: .utf8) }
        let answer = try await exchange(
            HTTPRequest(.GET, url + name, headers: tag.map { [("If-None-Match", $0)] } ?? [], limit: Self.patience),
            upTo: AgentOrderFile.limit
        )
        if answer.status == 304, let known { return known }
        guard answer.status == 200 else { throw refusal(name, answer.status) }
        let text = Data(answer.bytes)
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
        // The tag goes first: an old file never stands beside a new tag.
        tryOrLog { try FileManager.default.removeItem(atPath: tagFile) }
        try text.write(to: URL(fileURLWithPath: file), options: .atomic)
        if let new = answer.head.headers["etag"] { try Data(new.utf8).write(to: URL(fileURLWithPath: tagFile)) }
        return text
    }

    private func read(_ name: String, upTo size: Int) async throws -> Data {
        let answer = try await exchange(HTTPRequest(.GET, url + name, limit: Self.patience), upTo: size)
        guard answer.status == 200 else { throw refusal(name, answer.status) }
        return Data(answer.bytes)
    }

    private func exchange(_ request: HTTPRequest, upTo size: Int) async throws -> HTTPResponse {
        try await explained(request.url) { try await client.exchange(request, upTo: size) }
    }

    private func refusal(_ name: String, _ status: Int) -> UserError {
        UserError(
            "\(url.urlWithoutSecrets)\(name): the server answers \(status): `orders.from` must be the URL of the folder with this file"
        )
    }

    private func explained<Value>(_ place: String, _ work: () async throws -> Value) async throws -> Value {
        do { return try await work() } catch let trouble as HTTPError {
            throw UserError(
                ConnectionErrorMessage(trouble, to: place).map { "\($0)" } ?? "\(place.urlWithoutSecrets): \(trouble)"
            )
        }
    }

    // MARK: Bundles

    /// The beginning of a bundle; the server's rest is not waited for. Nil where it is no bundle.
    private func orderText(of name: String) async throws -> Data? {
        try await explained(url + name) {
            try await client.stream(HTTPRequest(.GET, url + name, limit: Self.patience)) { head, body in
                guard head.status == 200 else { throw refusal(name, head.status) }
                var bytes: [UInt8] = []
                var end = TarHeader.size
                while bytes.count < end, let piece = try await body.next() {
                    bytes += piece
                    guard end == TarHeader.size, bytes.count >= end else { continue }
                    guard let header = TarHeader(Array(bytes[..<end])), header.size <= AgentOrderFile.limit else {
                        return nil
                    }
                    end += header.size
                }
                return bytes.count < end ? nil : Data(bytes[TarHeader.size..<end])
            }
        }
    }

    /// What a bundle with this order may have, in bytes.
    private func size(of text: Data) throws -> Int {
        let files = try SignedDocument(file: text).read(Order.self).carried
        // Each file has a header, and is filled up to whole blocks; some programs end an archive with 10 kB of nothing.
        return files.reduce(text.count + (32 << 10)) { $0 + $1.bytes + 2 * TarHeader.size }
    }

    /// Goes on where it was when the connection was lost.
    private func download(_ name: String, size: Int) async throws -> AgentOrderBundle {
        let path = "\(folder)/\(name)"
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
        let isThere = FileManager.default.fileExists(atPath: path)
        guard isThere || FileManager.default.createFile(atPath: path, contents: nil),
            let file = FileHandle(forWritingAtPath: path)
        else { throw UserError("\(path): cannot be written") }
        defer { tryOrLog { try file.close() } }
        var there = Int(try file.seekToEnd())
        let range = there > 0 ? [("Range", "bytes=\(there)-")] : []
        let request = HTTPRequest(.GET, url + name, headers: range, limit: Self.bundlePatience)
        try await explained(url + name) {
            try await client.stream(request) { head, body in
                // All of it was there.
                if head.status == 416 { return }
                guard [200, 206].contains(head.status) else { throw refusal(name, head.status) }
                if head.status == 200 {
                    try file.truncate(atOffset: 0)
                    there = 0
                }
                while let piece = try await body.next() {
                    there += piece.count
                    guard there <= size else {
                        try file.truncate(atOffset: 0)
                        throw AgentOrderRejectedError("is longer than its order says", isForNow: true)
                    }
                    try file.write(contentsOf: piece)
                }
            }
        }
        var bundle = AgentOrderBundle(path: path)
        bundle.isOurs = true
        return bundle
    }

    // MARK: Reports

    func deliver(_ data: Data, as path: String) async throws {
        guard let reports else { return }
        let request = HTTPRequest(.PUT, reports + path, body: Array(data), limit: Self.patience)
        let answer = try await exchange(request, upTo: Self.indexLimit)
        guard (200..<300).contains(answer.status) else {
            let need =
                answer.status == 413 ? "files of \(data.count >> 10 + 1) KiB" : "files by PUT, also into new folders"
            throw UserError("\(reports)\(path): the server answers \(answer.status): it must take \(need)")
        }
    }
}
