import NodeAccess

/// The result of uploading files to one node.
struct NodeUploadResult: Encodable, Sendable {
    var node: String
    var files: [PreUploadedFile] = []
    var error: String?

    var text: String {
        if error != nil { return "\(node): failed" }
        if files.isEmpty { return "\(node): no file to bring" }
        let sent = files.filter { $0.outcome != .present }
        let bytes = sent.reduce(UInt64(0)) { $0 + $1.bytes }
        return "\(node): \(files.count) \(files.count == 1 ? "file" : "files"), "
            + (sent.isEmpty ? "all there already" : "\(sent.count) sent (\(ByteCount.text(bytes)))")
    }
}
