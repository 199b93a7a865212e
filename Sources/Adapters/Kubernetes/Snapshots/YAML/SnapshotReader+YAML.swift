import Support

extension SnapshotReader {
    /// A list that cannot be divided into pages is converted whole, in a buffer that is copied when it grows.
    private static let blockYAMLLimit = InputSizeLimit.largeFile(memoryFactor: 3)

    /// Reads YAML by converting it to JSON. What kubectl writes takes a fast way, and all other YAML the general one.
    static func readYAML(
        _ yaml: UnsafeBufferPointer<UInt8>,
        from start: Int,
        _ file: String,
        _ pages: MappedFileMemoryReleaser?,
        into collector: inout KubernetesObjectCollector,
        unpackDepth: Int
    ) throws {
        // Saved only for a file of several pages, because the next change then copies all collected objects.
        var beforePages: KubernetesObjectCollector?
        func readPage(_ json: UnsafeBufferPointer<UInt8>, upTo offset: Int) throws {
            if beforePages == nil { beforePages = collector }
            try read(UnsafeRawBufferPointer(json), file, into: &collector, unpackDepth: unpackDepth)
            pages?.release(before: offset)
        }
        let json: ConvertedJSON
        do {
            try blockYAMLLimit.check(yaml.count)
            let lastPage = try BlockYAMLConverter.convert(yaml, from: start, readPage: readPage)
            if beforePages != nil { return try lastPage.withBytes { try readPage($0, upTo: yaml.count) } }
            json = lastPage
        } catch {
            // The general way finds a mistake again, and reports its position in the whole file.
            DebugLog.dropped(error)
            if let beforePages { collector = beforePages }
            json = try convertAnyYAML(yaml, from: start, file)
        }
        if json.count == 0 { throw SnapshotError.notObjects(file: file) }
        try json.withBytes { try read(UnsafeRawBufferPointer($0), file, into: &collector, unpackDepth: unpackDepth) }
    }

    private static func convertAnyYAML(
        _ bytes: UnsafeBufferPointer<UInt8>,
        from start: Int,
        _ file: String
    ) throws -> ConvertedJSON {
        try YAMLReader.limit.check(bytes.count)
        do {
            return try YAMLToJSONConverter(String(decoding: bytes[start...], as: UTF8.self)).json
        } catch {
            let above = bytes[..<start].count { $0 == UInt8(ascii: "\n") }
            let position = error.line.map { " at line \($0 + above)" } ?? ""
            throw SnapshotError.malformed(file: file, why: "unexpected YAML\(position): \(error.problem)")
        }
    }
}
