package import ClusterModel

extension Pod {
    /// Whether its annotation forbids to evict it: by itself, or because its work would be lost.
    package var isEvictionForbidden: Bool {
        switch doNotEvictAnnotation {
        case nil: false
        case .doNotDisrupt, .doNotEvict: true
        case .safeToEvict: owner?.kind == "Job" || owner?.recreatesPods != true
        }
    }
}
