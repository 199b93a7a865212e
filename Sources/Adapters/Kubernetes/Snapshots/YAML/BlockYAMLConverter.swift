/// Converts YAML of block style, as kubectl writes it, to JSON. Builds no tree, and hands over large input in pages.
///
/// It reports no mistakes. For those, and for aliases or flow style, the caller must use ``YAMLToJSONConverter``.
struct BlockYAMLConverter {
    /// The text has a mistake, or a part that only ``YAMLToJSONConverter`` can read.
    struct UnsupportedError: Error {}

    /// Receives complete JSON documents, and the offset in the YAML up to which they reach.
    typealias PageReader = (UnsafeBufferPointer<UInt8>, _ offset: Int) throws -> Void

    private var cursor: BlockYAMLCursor
    private let pageBytes: Int
    private var json = ConvertedJSON()
    /// The keys of all open mappings.
    private var keys: [UnsafeBufferPointer<UInt8>] = []

    private static let maxDepth = 100
    /// No Kubernetes object is this large. The limit bounds the memory that libYAML needs.
    private static let maxEntryBytes = 4 << 20
    /// Up to this number of keys, the search for a duplicate key compares all pairs. That is faster than a set.
    private static let fewKeys = 32
    /// How the JSON of a Kubernetes `List` can begin. Only such a list is split into pages, to save memory.
    private static let divisibleLists = [
        #"{"items":"#, #"{"apiVersion":"v1","items":"#, #"{"kind":"List","items":"#,
        #"{"apiVersion":"v1","kind":"List","items":"#, #"{"kind":"List","apiVersion":"v1","items":"#,
    ]

    /// Converts the YAML from `start` on.
    ///
    /// - Parameter readPage: called whenever more than `pageBytes` of JSON can be handed over.
    /// - Returns: the last page, which is the whole JSON if `readPage` was not called.
    static func convert(
        _ yaml: UnsafeBufferPointer<UInt8>,
        from start: Int = 0,
        pageBytes: Int = 1 << 20,
        readPage: PageReader
    ) throws -> ConvertedJSON {
        var converter = BlockYAMLConverter(cursor: BlockYAMLCursor(yaml, at: start), pageBytes: pageBytes)
        try converter.writeDocuments(readPage)
        return converter.json
    }

    private mutating func writeDocuments(_ readPage: PageReader) throws {
        while true {
            while cursor.token == .documentStart { cursor.advance() }
            if cursor.token == .end { return }
            if json.count > pageBytes { try handOver(readPage) }
            let documentStart = json.count
            if cursor.token == .item {
                try writeSequence(depth: 0)
            } else {
                try writeMapping(depth: 0) { try $0.writeRootValue(documentStart: documentStart, readPage) }
            }
            guard cursor.column < 0 else { throw UnsupportedError() }
            json.append("\n")
        }
    }

    // MARK: Collections

    /// - Parameter writeValue: writes the value of the key at the cursor.
    @inline(__always)
    private mutating func writeMapping(depth: Int, writeValue: (inout Self) throws -> Void) throws {
        guard depth < Self.maxDepth else { throw UnsupportedError() }
        let (column, firstKey) = (cursor.column, keys.count)
        repeat {
            guard cursor.token == .key else { throw UnsupportedError() }
            json.append(keys.count == firstKey ? "{" : ",")
            json.append(string: cursor.text, mayNeedEscapes: cursor.textNeedsJSONEscapes)
            json.append(":")
            keys.append(cursor.text)
            try writeValue(&self)
        } while cursor.column == column
        guard cursor.column < column, !mayHaveEqualKeys(from: firstKey) else { throw UnsupportedError() }
        keys.removeLast(keys.count - firstKey)
        json.append("}")
    }

    private mutating func writeSequence(depth: Int) throws {
        guard depth < Self.maxDepth else { throw UnsupportedError() }
        let column = cursor.column
        json.append("[")
        try writeValue(depth: depth)
        while hasItem(in: column) {
            json.append(",")
            try writeValue(depth: depth)
        }
        json.append("]")
    }

    private func hasItem(in column: Int) -> Bool { cursor.column == column && cursor.token == .item }

    private func mayHaveEqualKeys(from first: Int) -> Bool {
        let count = keys.count - first
        if count > Self.fewKeys { return Set(keys[first...].map(\.quickHash)).count < count }
        for later in first + 1..<keys.count {
            for earlier in first..<later where keys[earlier].equals(keys[later]) { return true }
        }
        return false
    }

    // MARK: Values

    /// Writes the value of the key or the item at the cursor.
    private mutating func writeValue(depth: Int) throws {
        let (start, column, isItem) = (cursor.start, cursor.column, cursor.token == .item)
        let isAfterKeyInLine = cursor.advance() && !isItem
        // The items of a key need no indentation.
        if !isItem, hasItem(in: column) { return try writeSequence(depth: depth + 1) }
        if cursor.column <= column { return json.append(word: "null") }
        let valueStart = json.count
        switch cursor.token {
        case .item where !isAfterKeyInLine: return try writeSequence(depth: depth + 1)
        case .key where !isAfterKeyInLine:
            return try writeMapping(depth: depth + 1) { try $0.writeValue(depth: depth + 1) }
        case .plain: json.append(plain: cursor.text, mayNeedEscapes: cursor.textNeedsJSONEscapes)
        case .quoted: json.append(string: cursor.text, mayNeedEscapes: cursor.textNeedsJSONEscapes)
        case .emptyMapping: json.append(word: "{}")
        case .emptySequence: json.append(word: "[]")
        default: return try writeWithLibrary(entryAt: start, column: column, isItem: isItem)
        }
        cursor.advance()
        if cursor.column <= column { return }
        // The scalar continues on the next line.
        json.truncate(to: valueStart)
        try writeWithLibrary(entryAt: start, column: column, isItem: isItem)
    }

    private mutating func writeWithLibrary(entryAt start: Int, column: Int, isItem: Bool) throws {
        let end = cursor.endOfEntry(at: start, column: column)
        let entry = UnsafeBufferPointer(rebasing: cursor.bytes[start..<end])
        guard entry.count <= Self.maxEntryBytes,
            YAMLEntryParser.writeValue(of: entry, column: column, isItem: isItem, to: &json)
        else { throw UnsupportedError() }
        cursor.move(toLineAt: end)
    }

    // MARK: Pages

    /// Writes the value of a key of a document. Divides the `items` of a large list among several lists.
    private mutating func writeRootValue(documentStart: Int, _ readPage: PageReader) throws {
        var ahead = cursor
        guard JSONStringSlice(raw: cursor.text, hasEscapes: false).is("items"), !ahead.advance(), ahead.token == .item,
            ahead.column >= cursor.column,
            // Without this check, each repetition of the key would copy the whole document.
            Self.divisibleLists.contains(where: { $0.utf8.count == json.count - documentStart })
        else { return try writeValue(depth: 0) }
        let header = json.withBytes { String(decoding: $0.dropFirst(documentStart), as: UTF8.self) }
        guard Self.divisibleLists.contains(header) else { return try writeValue(depth: 0) }
        cursor = ahead
        json.append("[")
        let firstItem = json.count
        try writeValue(depth: 1)
        let isDivisible = try hasKind(at: firstItem)
        while hasItem(in: ahead.column) {
            let (item, endOfPage) = (cursor, json.count)
            json.append(",")
            try writeValue(depth: 1)
            guard isDivisible, endOfPage > pageBytes, try hasKind(at: endOfPage + 1) else { continue }
            cursor = item
            json.truncate(to: endOfPage)
            json.append(word: "]}")
            try handOver(readPage)
            for character in "\(header)[".unicodeScalars { json.append(character) }
            try writeValue(depth: 1)
        }
        json.append("]")
    }

    /// The first item of each page needs a `kind`. Without it, the items are read as the list's own `kind` says.
    private func hasKind(at offset: Int) throws -> Bool {
        try json.withBytes { written in
            var item = JSONCursor(written)
            item.offset = offset
            return try KubernetesObjectType(ofObjectAt: item) != nil
        }
    }

    private mutating func handOver(_ readPage: PageReader) throws {
        try json.withBytes { try readPage($0, cursor.start) }
        json.truncate(to: 0)
    }
}
