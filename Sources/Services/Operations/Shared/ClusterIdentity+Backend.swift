package import BackendAPI
package import Config
import Storage
import Support

extension ClusterIdentity {
    /// Reads the name and the identity of a live cluster. The name alone is not enough: kubeadm gives every cluster the
    /// same context name.
    package init(of backend: any ClusterBackend, _ settings: Settings) async {
        self.init(settings.cluster ?? backend.clusterName, identity: await tryOrLog { try await backend.identity() })
    }
}
