import ClusterModel

/// Recognizes kubeadm-based installers, such as Kubespray, by their default values.
extension DetectedClusterInstaller {
    private static let apiServerFlags: [(flag: String, sign: DetectedClusterInstaller)] = [
        // This path comes from `kube_cert_dir` in kubernetes-sigs/kubespray,
        // roles/kubespray_defaults/defaults/main/main.yml.
        ("--client-ca-file=/etc/kubernetes/ssl/ca.crt", .kubespray)
    ]

    private static let controlPlaneHosts: [(host: String, sign: DetectedClusterInstaller)] = [
        // This name is from kubesphere/kubekey: builtin/core/roles/defaults/defaults/main/03-kubernetes.yaml, and
        // `DefaultLBDomain` in version 3.
        ("lb.kubesphere.local", .kubeKey),
        // This name is `DefaultAPIServerDomain` in the package `constants` of labring/sealos.
        ("apiserver.cluster.local", .sealos),
    ]

    static func all(inAPIServerCommand words: [String]) -> [DetectedClusterInstaller] {
        apiServerFlags.filter { words.contains($0.flag) }.map(\.sign)
    }

    /// Returns the signs in a `ClusterConfiguration` of kubeadm.
    static func all(inKubeadmConfiguration text: String) -> [DetectedClusterInstaller] {
        guard let host = text.firstMatch(of: /controlPlaneEndpoint: *["']?([A-Za-z0-9.\-]+)/)?.1 else { return [] }
        return controlPlaneHosts.filter { $0.host == host }.map(\.sign)
    }
}
