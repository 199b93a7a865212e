/// A value in the cluster's objects that shows which tool has installed the cluster. Snapshots store the raw values,
/// because they omit the flags and ConfigMaps that contain the signs.
package enum InstallerSign: String, Hashable, Sendable, CaseIterable {
    case kubespray, kubeKey, sealos, clusterAPI
}
