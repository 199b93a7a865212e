/// The tool that installed the cluster. It is detected from flags and ConfigMaps. A snapshot file has neither, so it
/// stores the detected tool as a raw value.
package enum DetectedClusterInstaller: String, Hashable, Sendable, CaseIterable {
    case kubespray, kubeKey, sealos, clusterAPI
}
