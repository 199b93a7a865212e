package import BackendAPI
package import ClusterModel

/// Reads the images that a node must pull before it can start a pod of a workload.
extension KubernetesClient: WorkloadImageLookup {
    package func images(of workload: WorkloadID) async throws -> PodImages? {
        try await retryPolicy.run {
            try await self.read(workload) { cursor in
                var images = PodImages(names: [], needsSecrets: false)
                try cursor.object(at: "spec") { cursor in
                    try cursor.object(at: "template") { try $0.object(at: "spec") { try images.read(&$0) } }
                }
                return images
            }
        }
    }
}

extension PodImages {
    /// Reads a pod's `spec`.
    fileprivate mutating func read(_ cursor: inout JSONCursor) throws {
        try cursor.object { cursor, key in
            switch key {
            case "containers", "initContainers":
                try cursor.array { cursor in
                    try cursor.object(at: "image") { cursor in
                        let name = try cursor.text()
                        if !name.isEmpty, !names.contains(name) { names.append(name) }
                    }
                }
            case "imagePullSecrets": needsSecrets = try !cursor.list { try $0.map() }.isEmpty
            default: try cursor.skip()
            }
        }
    }
}
