import ClusterModel
import Foundation
package import PlanModel
import Support

/// The content of a plan file: the plan, and the notes that are only shown to users.
package struct PlanFileContent: Encodable {
    package var plan: Plan
    package var notes: PlanNotes

    package init(plan: Plan, notes: PlanNotes) { (self.plan, self.notes) = (plan, notes) }

    package func encode(to encoder: any Encoder) throws {
        try PlanFile(plan).encode(to: encoder)
        try notes.encode(to: encoder)
    }

    /// Writes the document to `file` atomically, replacing its content.
    package func write(to file: String) throws {
        var text = try text
        text += "\n"
        do { try UserSpecifiedOutputFile(file).write(Data(text.utf8)) } catch {
            DebugLog.dropped(error)
            throw UserError(
                "cannot write the plan to \(file): check that the directory exists and is writable"
            )
        }
    }
}

extension PlanFileContent {
    /// Encodes the plan file with an empty list of pod moves in each wave.
    private struct DocumentWithoutPodMoves: Encodable {
        var document: PlanFileContent

        func encode(to encoder: any Encoder) throws {
            try PlanFile(document.plan, includingMoves: false).encode(to: encoder)
            try document.notes.encode(to: encoder)
        }
    }

    /// The document as JSON, exactly as ``PrintableJSON`` would write it.
    ///
    /// The pod moves are inserted as plain text, because `JSONEncoder` is too slow for a hundred thousand of them.
    package var text: String {
        get throws {
            let bytes = try PrintableJSON.text(of: DocumentWithoutPodMoves(document: self)).utf8
            let lines = bytes.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
            // Find the lines with the `moves` key. Matching whole lines is safe, because a JSON string cannot contain a
            // raw line break.
            let movesLineIndices = lines.indices.filter { lines[$0].elementsEqual("      \"moves\" : [".utf8) }
            // Check that no pod or node name needs JSON escaping, because the pod moves are written as plain text.
            // Valid Kubernetes names never need escaping.
            let arePlain = plan.waves.lazy.flatMap(\.moves).allSatisfy { move in
                move.pod.namespace.needsNoJSONEscaping && move.pod.name.needsNoJSONEscaping
                    && move.from.needsNoJSONEscaping && move.to.needsNoJSONEscaping
            }
            guard arePlain, movesLineIndices.count == plan.waves.count else { return try PrintableJSON.text(of: self) }
            var text = ""
            text.reserveCapacity(plan.waves.reduce(0) { $0 + $1.moves.count } * Self.lengthOfMove)
            var next = 0
            for (index, wave) in zip(movesLineIndices, plan.waves) {
                text.append(contentsOf: Substring(bytes[lines[next].startIndex..<lines[index + 1].startIndex]))
                if wave.moves.isEmpty { text += "\n" } else { Self.add(wave.moves, to: &text) }
                // `JSONEncoder` writes an empty array with an empty line between its brackets. Skip that line.
                next = index + 2
            }
            text.append(contentsOf: Substring(bytes[lines[next].startIndex...]))
            return text
        }
    }

    /// The approximate size of one pod move in JSON, in bytes.
    private static let lengthOfMove = 160

    /// Appends the JSON text of the pod moves to `text`. The text is appended in small pieces, because string
    /// interpolation would allocate a dozen strings for each move.
    private static func add(_ moves: [PlannedPodMove], to text: inout String) {
        for (index, move) in moves.enumerated() {
            text += "        {\n          \"from\" : \""
            text += move.from
            text += "\",\n          \"pod\" : \""
            text += move.pod.namespace
            text += "/"
            text += move.pod.name
            text += "\",\n          \"to\" : \""
            text += move.to
            text += index == moves.count - 1 ? "\"\n        }\n" : "\"\n        },\n"
        }
    }
}

extension String {
    fileprivate var needsNoJSONEscaping: Bool {
        func isPlain(_ byte: UInt8) -> Bool {
            byte >= 0x20 && byte < 0x7F && byte != UInt8(ascii: "\"") && byte != UInt8(ascii: "\\")
        }
        // For speed, check all bytes without stopping at the first bad one. The compiler can vectorize such a loop.
        let isPlainAtOnce = utf8.withContiguousStorageIfAvailable { $0.reduce(true) { $0 && isPlain($1) } }
        return isPlainAtOnce ?? utf8.allSatisfy(isPlain)
    }
}
