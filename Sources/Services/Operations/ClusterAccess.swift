package import BackendAPI
package import ClusterModel
package import Config
package import NodeAccess

/// The way to one cluster and its machines. Only the commands know the orchestrators, so they implement it.
package protocol ClusterAccess: Sendable {
    /// The settings file that the user has named. Nil for the default file.
    var settingsPath: String? { get }
    /// Runs `body` with a backend, and closes the backend afterwards.
    func withBackend<Value>(
        _ settings: Settings,
        _ body: (any ClusterBackend) async throws -> Value
    ) async throws -> Value
    /// Reads snapshot files in any format, and merges them into one cluster.
    func readSnapshots(_ paths: [String], _ settings: Settings) throws -> Cluster
    func ssh(_ settings: Settings) throws -> SSHAccessResolver
    /// Nil if the cluster's nodes do not leave a load balancer for their maintenance.
    func loadBalancerSettings(_ settings: Settings) -> LoadBalancerSettings?
    /// Nil if no password is configured.
    func sudoPassword(_ settings: Settings) throws -> String?
    var parseComponentConfig: ComponentConfigParsing { get }
}

/// Returns the settings in a component's configuration file that some Kubernetes release removes or changes.
package typealias ComponentConfigParsing =
    @Sendable (_ text: String, _ node: String, _ path: String) -> [KubernetesComponentSetting]

extension ClusterAccess {
    package var settingsFileName: String { settingsPath ?? "evenkeel.yaml" }
}
