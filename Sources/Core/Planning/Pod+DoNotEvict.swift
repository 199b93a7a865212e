package import ClusterModel

extension Pod {
    /// True if an annotation forbids evicting the pod. The Cluster Autoscaler's `safe-to-evict: "false"` forbids the
    /// eviction only if work would be lost. That is the case for a Job pod, and for a pod that is not recreated.
    package var isEvictionForbidden: Bool {
        switch doNotEvictAnnotation {
        case nil: false
        case .doNotDisrupt, .doNotEvict: true
        case .safeToEvict: owner?.kind == "Job" || owner?.recreatesPods != true
        }
    }
}
