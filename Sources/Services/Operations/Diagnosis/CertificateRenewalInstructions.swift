/// Says how to renew a certificate that ends soon.
enum CertificateRenewalInstructions {
    static let kubeadm =
        "renew the certificates on all control-plane nodes: evenkeel plan maintenance --selector "
        + "node-role.kubernetes.io/control-plane --playbook kubeadm-renew-certificates --ssh --save plan.json && evenkeel run plan.json"

    /// - Parameter path: the certificate's file on a node.
    static func fix(forFile path: String) -> String {
        if path.hasSuffix("/ca.crt") || path.hasSuffix("-ca.crt") {
            return "rotate this CA manually; renewing the certificates that it signed is not enough"
        }
        if path.hasPrefix("/etc/kubernetes/") { return kubeadm }
        if path.hasPrefix("/var/lib/rancher/") {
            return "restart k3s or RKE2 on this node to renew the certificate"
        }
        return
            "the kubelet should have renewed this certificate; check `kubectl get csr` and the rotateCertificates setting in the kubelet config"
    }
}
