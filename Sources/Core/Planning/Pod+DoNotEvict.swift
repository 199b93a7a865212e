package import ClusterModel

extension Pod {
    /// True if an annotation forbids evicting the pod. The Cluster Autoscaler's `safe-to-evict: "false"` forbids the
    /// eviction only if work would be lost. Work is lost if the pod belongs to a Job, or is not recreated.
    package var isEvictionForbidden: Bool {
        switch doNotEvictAnnotation {
        case nil: false
        case .doNotDisrupt, .doNotEvict: true
        case .safeToEvict: owner?.kind == "Job" || owner?.recreatesPods != true
        }
    }
}
