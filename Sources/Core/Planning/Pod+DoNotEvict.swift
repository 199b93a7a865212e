package import ClusterModel

extension Pod {
    /// True if an annotation forbids evicting the pod. `safe-to-evict: "false"` counts only if work would be lost: for
    /// a Job pod, or a pod that is not recreated.
    package var isEvictionForbidden: Bool {
        switch doNotEvictAnnotation {
        case nil: false
        case .doNotDisrupt, .doNotEvict: true
        case .safeToEvict: owner?.kind == "Job" || owner?.recreatesPods != true
        }
    }
}
