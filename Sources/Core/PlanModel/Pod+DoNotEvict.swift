package import ClusterModel

extension Pod {
    /// True if an annotation forbids evicting the pod. `safe-to-evict: "false"` protects only Job pods and pods that
    /// are not recreated. Only these pods would lose work.
    package var isEvictionForbidden: Bool {
        switch doNotEvictAnnotation {
        case nil: false
        case .doNotDisrupt, .doNotEvict: true
        case .safeToEvict: owner?.kind == "Job" || owner?.recreatesPods != true
        }
    }
}
