import BackendAPI
import Foundation
import HTTP

/// Stops containers directly through the Docker engine of their host. A Swarm manager cannot do this for other hosts.
protocol HostContainerStopper: Sendable {
    /// Stops a container with its service's stop settings, and returns when it has exited.
    ///
    /// - Parameter address: the host's address in the swarm.
    /// - Throws: `ClusterAPIError`.
    func stop(_ container: String, on host: String, address: String?) async throws
}

/// Returns a route to the Docker engine of a host.
///
/// - Parameters:
///   - host: the host's name in the swarm.
///   - address: the host's address in the swarm.
package typealias HostRouteProvider =
    @Sendable (_ host: String, _ address: String?) async throws -> any DockerEngineConnector

/// Connects to a host's Docker engine only when an operation needs it.
struct DockerEngineContainerStopper: HostContainerStopper {
    let route: HostRouteProvider

    /// The timeout for stopping a container. It is longer than any sensible grace period, because the Docker engine
    /// responds only after the container has exited.
    private static let stopTimeout: Duration = .seconds(300)

    func stop(_ container: String, on host: String, address: String?) async throws {
        let route = try await route(host, address)
        do {
            let client = try await DockerClient.open(route, timeout: Self.stopTimeout)
            let answer = try await client.exchange(.POST, "/containers/\(container)/stop")
            await client.close()
            await route.close()
            // 304 means that the container has already stopped, and 404 that it is gone.
            guard answer.isSuccess || [304, 404].contains(answer.status) else {
                throw ClusterAPIError.unexpected("\(host): \(answer.message)")
            }
        } catch {
            await route.close()
            throw error
        }
    }
}
