import BackendAPI
import Foundation
import HTTP

/// The engines of the hosts themselves, for what no manager can do.
protocol HostContainerStopper: Sendable {
    /// Stops a container as its service says, and returns when it has ended.
    ///
    /// - Parameter address: where the swarm knows the host.
    /// - Throws: `ControlError`.
    func stop(_ container: String, on host: String, address: String?) async throws
}

/// Leads to the engine of a host.
///
/// - Parameters:
///   - host: its name in the swarm.
///   - address: where the swarm knows it.
package typealias HostRouteProvider = @Sendable (_ host: String, _ address: String?) async throws -> any DockerRoute

/// Engines that are reached only when there is something to do on them.
struct LazyConnectingContainerStopper: HostContainerStopper {
    let route: HostRouteProvider

    /// Longer than any sensible grace period: the engine answers when the container has ended.
    private static let stopTimeout: Duration = .seconds(300)

    func stop(_ container: String, on host: String, address: String?) async throws {
        let route = try await route(host, address)
        do {
            let client = try await DockerClient.open(route, timeout: Self.stopTimeout)
            let answer = try await client.exchange(.POST, "/containers/\(container)/stop")
            await client.close()
            await route.close()
            // 304: it has ended by itself. 404: it is gone.
            guard answer.isSuccess || [304, 404].contains(answer.status) else {
                throw ClusterAPIError.unexpected("\(host): \(answer.message)")
            }
        } catch {
            await route.close()
            throw error
        }
    }
}
