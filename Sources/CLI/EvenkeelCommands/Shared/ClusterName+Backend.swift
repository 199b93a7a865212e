import BackendAPI
import Config
import Storage
import Support

extension ClusterName {
    /// Of a live cluster. kubeadm calls the context of every cluster the same.
    init(of backend: any ClusterBackend, _ settings: Settings) async {
        self.init(settings.cluster ?? backend.clusterName, identity: await tryOrLog { try await backend.identity() })
    }
}
