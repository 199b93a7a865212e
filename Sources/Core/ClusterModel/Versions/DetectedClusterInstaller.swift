/// The tool that installed the cluster, detected from flags and ConfigMaps. A snapshot omits those, so it stores this
/// enum's raw values instead.
package enum DetectedClusterInstaller: String, Hashable, Sendable, CaseIterable {
    case kubespray, kubeKey, sealos, clusterAPI
}
