package import ClusterModel
package import Foundation
import Support

/// Reads a cluster from the output of `kubectl get … -o json` or `-o yaml`, and from archives and support bundles that
/// contain it.
package enum SnapshotReader {
    /// Reads a cluster from files, folders, archives or standard input (`-`).
    package static func read(
        paths: [String],
        startFirst: StartFirstMode = .off,
        standardInput: FileHandle = .standardInput
    ) throws(SnapshotError) -> Cluster {
        var all = try collect(paths, standardInput)
        all.owners.startFirst.mode = startFirst
        // Without `consume`, a second reference would make Swift copy all pods when they change.
        return (consume all).cluster()
    }

    /// Reads a cluster from files, and returns a snapshot that can be saved as one file. The snapshot keeps only the
    /// fields that planning needs.
    package static func takeSnapshot(
        from paths: [String],
        standardInput: FileHandle = .standardInput
    ) throws(SnapshotError) -> KubernetesSnapshot {
        KubernetesSnapshot(try collect(paths, standardInput, keepsObjects: true))
    }

    private static func collect(
        _ paths: [String],
        _ standardInput: FileHandle,
        keepsObjects: Bool = false
    ) throws(SnapshotError) -> KubernetesObjectCollector {
        var collector = KubernetesObjectCollector(keepsObjects: keepsObjects)
        for path in paths {
            for file in try SnapshotFiles.files(at: path) {
                do throws(SnapshotError) {
                    try read(file, standardInput, into: &collector)
                } catch {
                    guard file != path, error.isNotSnapshot else { throw error }
                    collector.notes.insert(.foreignFile(file))
                }
            }
        }
        let name = paths.map { $0 == "-" ? "standard input" : $0 }.joined(separator: ", ")
        if collector.nodes.isEmpty { throw SnapshotError.missingKind(kind: "Node", file: name) }
        if !collector.kinds.contains("Pod") { throw SnapshotError.missingKind(kind: "Pod", file: name) }
        if collector.clusterIDs.count > 1 { throw SnapshotError.severalClusters(file: name) }
        collector.assumeMissingStatus()
        return collector
    }

    private static func read(
        _ path: String,
        _ standardInput: FileHandle,
        into collector: inout KubernetesObjectCollector
    ) throws(SnapshotError) {
        let file = path == "-" ? "standard input" : path
        try mappingErrors(file) {
            if path == "-" {
                let data = try SnapshotInput.content(of: standardInput, file)
                try data.withUnsafeBytes { try read($0, file, into: &collector) }
            } else {
                try SnapshotInput.withBytes(of: path) { try read($0, file, pages: $1, into: &collector) }
            }
        }
    }

    /// Runs `body`, and converts its errors to a `SnapshotError` that names the file.
    private static func mappingErrors(_ file: String, _ body: () throws -> Void) throws(SnapshotError) {
        do {
            try body()
        } catch let error as SnapshotError {
            throw error
        } catch NotKubernetesObjectError.table {
            throw .format(.table, file: file)
        } catch NotKubernetesObjectError.errorStatus(let message) {
            throw .errorResponse(message, file: file)
        } catch is NotKubernetesObjectError {
            throw .notObjects(file: file)
        } catch let error as InputSizeLimit.ExceededError {
            throw .tooLarge(file: file, why: "\(error)")
        } catch let error as JSONError {
            throw .malformed(file: file, why: "\(error)")
        } catch {
            throw .unreadable(file: file, why: error.localizedDescription)
        }
    }

    /// Reads the Kubernetes objects of one file into `collector`. Unpacks archives and compressed data first.
    static func read(
        _ bytes: UnsafeRawBufferPointer,
        _ file: String,
        pages: MappedFileMemoryReleaser? = nil,
        into collector: inout KubernetesObjectCollector,
        unpackDepth: Int = 0
    ) throws {
        if unpackDepth > 4 { throw SnapshotError.malformed(file: file, why: "too many nested archives") }
        let text = bytes.bindMemory(to: UInt8.self)
        func unpacked(_ content: [UInt8]) throws {
            try content.withUnsafeBytes { try read($0, file, into: &collector, unpackDepth: unpackDepth + 1) }
        }
        switch SnapshotFormat(text) {
        case .json(let start): try readJSON(text, from: start, file, pages, into: &collector)
        case .yaml(let start):
            try readYAML(text, from: start, file, pages, into: &collector, unpackDepth: unpackDepth + 1)
        case .utf16:
            try InputSizeLimit.largeFile(memoryFactor: 3).check(bytes.count)
            guard let text = TextFileDecoder.decode(Data(bytes)) else {
                throw SnapshotError.malformed(file: file, why: "not valid UTF-16")
            }
            try unpacked(Array(text.utf8))
        case .gzip: try unpacked(try SnapshotInput.decompressed(bytes, file))
        case .tar: try readArchive(bytes, file, isZip: false, into: &collector, unpackDepth: unpackDepth + 1)
        case .zip: try readArchive(bytes, file, isZip: true, into: &collector, unpackDepth: unpackDepth + 1)
        case .other(let format): throw SnapshotError.format(format, file: file)
        case .unknown: throw SnapshotError.notObjects(file: file)
        case .empty: throw SnapshotError.empty(file: file)
        }
    }

    private static func readJSON(
        _ bytes: UnsafeBufferPointer<UInt8>,
        from start: Int,
        _ file: String,
        _ pages: MappedFileMemoryReleaser?,
        into collector: inout KubernetesObjectCollector
    ) throws {
        var cursor = JSONCursor(bytes)
        cursor.offset = start
        let shared = JSONParseCache(pageReleaser: pages)
        defer { if shared.hasAnyReadyCondition { collector.signsOfIncompleteness.hasAnyReadyCondition = true } }
        try collector.readDocument(&cursor, shared)
        cursor.skipTerminalOutput(into: &collector)
        while !cursor.isAtEnd() {
            do { try collector.readDocument(&cursor, shared) } catch is NotKubernetesObjectError {
                throw SnapshotError.malformed(
                    file: file,
                    why: "the Kubernetes objects are followed by data that is not a Kubernetes object"
                )
            }
            cursor.skipTerminalOutput(into: &collector)
        }
    }

    private static func readArchive(
        _ bytes: UnsafeRawBufferPointer,
        _ archive: String,
        isZip: Bool,
        into collector: inout KubernetesObjectCollector,
        unpackDepth: Int
    ) throws {
        func readFile(_ name: String, _ content: UnsafeRawBufferPointer) throws {
            let file = "\(archive), \(name)"
            do throws(SnapshotError) {
                try mappingErrors(file) { try read(content, file, into: &collector, unpackDepth: unpackDepth) }
            } catch {
                guard error.isNotSnapshot else { throw error }
                collector.notes.insert(.foreignFile(file))
            }
        }
        do {
            if isZip {
                try ZipArchive.forEachFile(in: bytes, where: SnapshotFiles.mayHoldObjects, readFile)
            } else {
                try TarArchive.forEachFile(in: bytes, where: SnapshotFiles.mayHoldObjects, readFile)
            }
        } catch ZipArchive.ReadError.unsupported {
            throw SnapshotError.format(.zip, file: archive)
        } catch is ZipArchive.ReadError {
            throw SnapshotError.malformed(file: archive, why: "truncated or invalid zip archive")
        } catch is TarArchive.MalformedArchiveError {
            throw SnapshotError.malformed(file: archive, why: "truncated or invalid tar archive")
        }
    }
}

extension JSONCursor {
    /// Skips text that follows the Kubernetes objects in a file. Examples are a shell prompt, kubectl's Forbidden
    /// errors, and the container logs of `kubectl cluster-info dump`.
    fileprivate mutating func skipTerminalOutput(into collector: inout KubernetesObjectCollector) {
        while !isAtEnd(), isAtPlainText {
            if bytes[offset...].starts(with: "==== START logs".utf8) {
                collector.signsOfIncompleteness.isClusterInfoDump = true
                repeat { skipLine() } while offset < bytes.count && !bytes[offset...].starts(with: "==== END logs".utf8)
            }
            let line = String(decoding: bytes[offset...].prefix { $0 != UInt8(ascii: "\n") }, as: UTF8.self)
            if let refused = line.firstMatch(of: /\(Forbidden\): ([a-z]+)/) {
                collector.notes.insert(.notPermitted(kind: String(refused.1)))
            }
            skipLine()
        }
    }

    /// True if the cursor is at a line of plain text, such as a shell prompt. Leftover parts of malformed JSON are not
    /// plain text: they start with JSON punctuation.
    private var isAtPlainText: Bool {
        switch bytes[offset] {
        case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"), UInt8(ascii: "$"),
            UInt8(ascii: "#"), UInt8(ascii: "`"), UInt8(ascii: "="):
            true
        default: false
        }
    }

    private mutating func skipLine() {
        offset = bytes[offset...].firstIndex(of: UInt8(ascii: "\n")).map { $0 + 1 } ?? bytes.count
    }
}
