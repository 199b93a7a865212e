import ArgumentParser
import Foundation
import TestSupport
import Testing

/// Swift takes JSON keys and raw values from the names of properties and cases. A rename must not change what is stored or
/// printed: keep the old name with `CodingKeys` or an explicit raw value.
///
/// `Golden/stored-names.txt` has one line for each type, without the type's name, so types can be renamed and moved. It is
/// edited by hand, and `EVENKEEL_RECORD` does not write it.
struct StoredNamesTests {
    @Test func `every type keeps its coding keys and its raw values`() throws {
        let file = GoldenFile.folder().appending(path: "stored-names.txt")
        let pinned = try String(contentsOf: file, encoding: .utf8).split(separator: "\n").map(String.init)
        var unmatched = Dictionary(pinned.map { ($0, 1) }, uniquingKeysWith: +)
        for (line, types) in try Self.typesByLine() {
            let count = unmatched.removeValue(forKey: line) ?? 0
            if count != types.count {
                Issue.record("stored-names.txt has this line \(count) times, for \(types.sorted()): \(line)")
            }
        }
        for line in unmatched.keys.sorted() { Issue.record("no type has these names any more: \(line)") }
    }

    private static func typesByLine() throws -> [String: [String]] {
        let modules = try ownModules()
        var types: [String: [String]] = [:]
        for compiled in CompiledEnum.all where modules.contains(compiled.module) {
            let values = compiled.values
            // The keys of a command are never stored. The recorded help has the names of its options.
            if values.first is any CodingKey, compiled.enclosingStruct is any ParsableArguments.Type { continue }
            guard let first = values.first, let line = line(for: values) else { continue }
            types[line, default: []].append(String(reflecting: type(of: first)))
        }
        return types
    }

    /// A module has the name of its folder, such as `Sources/Core/Planning`.
    private static func ownModules() throws -> Set<String> {
        let paths = try FileManager.default.subpathsOfDirectory(atPath: Project.file("Sources").path)
        return Set(paths.compactMap { $0.split(separator: "/").dropFirst().first.map(String.init) })
    }

    /// Nil for an enum that is no `CodingKey`, and has no strings as raw values.
    private static func line(for values: [Any]) -> String? {
        let keys = values.compactMap { ($0 as? any CodingKey)?.stringValue }
        if !keys.isEmpty { return "keys: " + keys.sorted().joined(separator: ", ") }
        let rawValues = values.compactMap { ($0 as? any RawRepresentable)?.rawValue as? String }
        return rawValues.isEmpty ? nil : "values: " + rawValues.sorted().map(\.debugDescription).joined(separator: ", ")
    }
}
