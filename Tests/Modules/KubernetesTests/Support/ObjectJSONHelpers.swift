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

/// Returns the JSON of an object in the namespace `a`, with additional metadata and spec fields.
func object(_ name: String, kind: String? = nil, _ metadata: String..., spec: String? = nil) -> String {
    let head = ([#""namespace":"a","name":"\#(name)""#] + metadata).joined(separator: ",")
    let parts = [kind.map { #""kind":"\#($0)""# }, #""metadata":{\#(head)}"#, spec.map { #""spec":{\#($0)}"# }]
    return "{\(parts.compactMap(\.self).joined(separator: ","))}"
}

/// Returns the `ownerReferences` field that names an object's controller.
func owner(_ kind: String, _ name: String) -> String {
    #""ownerReferences":[{"controller":true,"kind":"\#(kind)","name":"\#(name)"}]"#
}

extension KubernetesObjectCollector {
    init(reading objects: [(kind: String, json: String)]) throws {
        self.init()
        for (kind, json) in objects {
            try scan(json) { try read(KubernetesObjectType(kind: kind), &$0, JSONParseCache()) }
        }
    }
}

extension WatchEventMapper {
    /// Returns the changes that one watch event causes.
    @discardableResult
    func receive(_ kind: String, _ json: String, gone: Bool = false) throws -> [ClusterChange] {
        try scan(json) { try changes(of: KubernetesObjectType(kind: kind), gone: gone, &$0) }
    }
}
