import ClusterModel

@testable import Kubernetes

/// Reads JSON text with the scanner.
func scan<Value>(_ text: String, _ body: (inout JSONCursor) throws -> Value) throws -> Value {
    try Array(text.utf8).withUnsafeBufferPointer { bytes in
        var cursor = JSONCursor(bytes)
        return try body(&cursor)
    }
}

func readPod(_ json: String) throws -> Pod { try scan(json) { try Pod(json: &$0) } }
func readNode(_ json: String) throws -> Node { try scan(json) { try Node(json: &$0) } }

/// An object of the namespace `a`, with further members of its metadata and those of its spec.
func object(_ name: String, kind: String? = nil, _ metadata: String..., spec: String? = nil) -> String {
    let head = ([#""namespace":"a","name":"\#(name)""#] + metadata).joined(separator: ",")
    let parts = [kind.map { #""kind":"\#($0)""# }, #""metadata":{\#(head)}"#, spec.map { #""spec":{\#($0)}"# }]
    return "{\(parts.compactMap(\.self).joined(separator: ","))}"
}

/// The member of an object's metadata that names its controller.
func owner(_ kind: String, _ name: String) -> String {
    #""ownerReferences":[{"controller":true,"kind":"\#(kind)","name":"\#(name)"}]"#
}

extension ObjectCollector {
    init(reading objects: [(kind: String, json: String)]) throws {
        self.init()
        for (kind, json) in objects { try scan(json) { try read(ObjectType(kind: kind), &$0, ParseCache()) } }
    }
}

extension WatchEventMapper {
    /// What it makes of one object of a watch.
    @discardableResult
    func receive(_ kind: String, _ json: String, gone: Bool = false) throws -> [ClusterChange] {
        try scan(json) { try changes(of: ObjectType(kind: kind), gone: gone, &$0) }
    }
}
