// CYaml is the libYAML inside the package Yams. Yams itself does not offer the events of its parser.
import CYaml

/// Lets libYAML read one `key: value` or `- value` whose scalar has several lines, escapes or other than ASCII text.
enum YAMLEntryParser {
    private static let eventsOfPair = [
        YAML_STREAM_START_EVENT, YAML_DOCUMENT_START_EVENT, YAML_MAPPING_START_EVENT, YAML_SCALAR_EVENT,
        YAML_SCALAR_EVENT, YAML_MAPPING_END_EVENT, YAML_DOCUMENT_END_EVENT, YAML_STREAM_END_EVENT,
    ]
    private static let eventsOfItem = [
        YAML_STREAM_START_EVENT, YAML_DOCUMENT_START_EVENT, YAML_SEQUENCE_START_EVENT, YAML_SCALAR_EVENT,
        YAML_SEQUENCE_END_EVENT, YAML_DOCUMENT_END_EVENT, YAML_STREAM_END_EVENT,
    ]
    /// The value is followed by the ends of the collection, the document and the stream.
    private static let closingEventCount = 3

    /// Writes the entry's value to `json`.
    ///
    /// - Parameter column: the column in which the entry begins. The meaning of its further lines depends on it.
    /// - Returns: false if the entry has a mistake, or if its value is not a scalar.
    static func writeValue(
        of entry: UnsafeBufferPointer<UInt8>,
        column: Int,
        isItem: Bool,
        to json: inout ConvertedJSON
    ) -> Bool {
        let text = Array(repeating: UInt8(ascii: " "), count: column) + entry
        // The parser keeps a pointer to itself, so its address must not change.
        let parser = UnsafeMutablePointer<yaml_parser_t>.allocate(capacity: 1)
        defer { parser.deallocate() }
        guard yaml_parser_initialize(parser) == 1 else { return false }
        defer { yaml_parser_delete(parser) }
        return text.withUnsafeBufferPointer { text in
            yaml_parser_set_encoding(parser, YAML_UTF8_ENCODING)
            yaml_parser_set_input_string(parser, text.baseAddress, text.count)
            return writeValue(from: parser, expecting: isItem ? eventsOfItem : eventsOfPair, to: &json)
        }
    }

    private static func writeValue(
        from parser: UnsafeMutablePointer<yaml_parser_t>,
        expecting kinds: [yaml_event_type_t],
        to json: inout ConvertedJSON
    ) -> Bool {
        for (index, kind) in kinds.enumerated() {
            var event = yaml_event_t()
            guard yaml_parser_parse(parser, &event) == 1 else { return false }
            defer { yaml_event_delete(&event) }
            guard event.type == kind else { return false }
            // A written end of the document would also apply to the text after the entry.
            if kind == YAML_DOCUMENT_END_EVENT, event.data.document_end.implicit == 0 { return false }
            guard index == kinds.count - closingEventCount - 1 else { continue }
            let scalar = event.data.scalar
            let text = UnsafeBufferPointer(start: scalar.value, count: scalar.length)
            // Yams drops a byte order mark at the start of a scalar, so leave such a text to it.
            if text.starts(with: "\u{FEFF}".utf8) { return false }
            if scalar.style == YAML_PLAIN_SCALAR_STYLE { json.append(plain: text) } else { json.append(string: text) }
        }
        return true
    }
}
