package import Rollout

/// Makes network tests on the machine of a node.
package protocol ConnectionTester: Sendable {
    /// True if the machine has a program for the tests, and one of these IDs is its own or that of a pod on it. Any other
    /// machine is not in the cluster's network, and would send its packets to other hosts.
    func canTest(from node: NodeSSHTarget, ids: [String], asRoot: Bool) async throws -> Bool

    /// Returns the lines of `connections_in_use` in `library/connections-in-use.sh`.
    ///
    /// - Parameter repositories: those of the images that the node's pods use. Nil to list only sockets and flows.
    func listConnections(on node: NodeSSHTarget, repositories: [String]?, asRoot: Bool) async throws -> [String]

    /// A test without an answer could not be tried, because of an error.
    func run(_ batch: ConnectionTestBatch, on node: NodeSSHTarget) async throws -> [ConnectionTest: ConnectionAnswer]

    func disconnect(_ node: NodeSSHTarget) async
}

/// Tests that start from one place at the same time.
package struct ConnectionTestBatch: Sendable {
    package enum Origin: Hashable, Sendable {
        case machine
        /// The network of a pod on that machine.
        case pod(uid: String)
        /// This computer, in place of the machine.
        case `operator`
    }

    package var tests: [ConnectionTest]
    package var origin: Origin
    package var asRoot: Bool
    package var timeoutSeconds: Int

    package init(_ tests: [ConnectionTest], from origin: Origin = .machine, asRoot: Bool, timeoutSeconds: Int) {
        (self.tests, self.origin, self.asRoot, self.timeoutSeconds) = (tests, origin, asRoot, timeoutSeconds)
    }
}
