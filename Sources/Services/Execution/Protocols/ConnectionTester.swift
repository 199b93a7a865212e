package import ClusterModel

/// Opens test connections from the machine of a node.
package protocol ConnectionTester: Sendable {
    /// True if the machine has the programs for the tests, and runs one of these pods. A machine without the node's
    /// pods is not in the cluster's network, and would send its packets to other hosts.
    func canTest(from node: NodeSSHTarget, podUIDs: [String]) async throws -> Bool
    /// Opens and closes one TCP connection to each endpoint. An endpoint without a result could not be tried.
    func connect(to endpoints: [TCPEndpoint], from node: NodeSSHTarget) async throws -> [TCPEndpoint: ConnectionResult]
    /// Asks the pod's DNS server, and connects to `api`, from inside the pod's network namespace. This needs root.
    ///
    /// - Returns: nil if the namespace cannot be entered.
    func connect(fromPod uid: String, on node: NodeSSHTarget, api: TCPEndpoint?) async throws -> OutgoingConnections?
    func disconnect(_ node: NodeSSHTarget) async
}

package enum ConnectionResult: String, Sendable {
    case open, refused
    /// The connection has timed out, or has no route.
    case lost
}

package struct OutgoingConnections: Hashable, Sendable {
    /// The first server in the pod's `resolv.conf`.
    package var dnsServer: String
    package var reachesDNS: Bool
    package var reachesAPI: Bool

    package init(dnsServer: String, reachesDNS: Bool, reachesAPI: Bool) {
        (self.dnsServer, self.reachesDNS, self.reachesAPI) = (dnsServer, reachesDNS, reachesAPI)
    }
}
