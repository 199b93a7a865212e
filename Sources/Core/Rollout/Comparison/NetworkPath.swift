/// One thing that a machine or a pod can try, mostly on the network.
package struct ConnectionTest: Hashable, Sendable, Codable {
    /// The journal stores the raw values, and `library/connections.sh` reads them.
    package enum Kind: String, Hashable, Sendable, Codable {
        /// Opens a TCP connection, and closes it without data.
        case tcp
        /// Sends `GET /`. The detail is the status, and a server that does not answer in time is untestable.
        case http
        /// Sends an empty UDP datagram. Nothing answers it, so `arrival` follows on the receiver.
        case udp
        /// Asks conntrack whether the datagram from the source port `name` has passed the firewall.
        case arrival
        /// Sends an ICMP echo request that fills the MTU of its route.
        case packet
        /// Requires some hundred round trips of large ICMP packets within the timeout.
        case speed
        /// Requires answers to 98 % of 200 TCP handshakes, so that one lucky try is no pass.
        case loss
        /// Asks for the address of a name of the cluster, and for a name that no cache can have.
        case dns
        /// Asks for that address over TCP, with a query that fills several packets.
        case dnsOverTCP
        /// Asks for a name outside the cluster. "No such name" is a real answer too.
        case resolver
        /// Resolves `name` as the machine's programs do.
        case name
        /// Tries the addresses in `/etc/hosts` that differ from those in DNS.
        case hostsFile
        /// Pulls the image `name` by its digest.
        case image
        /// Asks the API with the credentials in the file `name`.
        case kubeconfig
        /// Sends the request `name` to the API server or the etcd of this machine.
        case ownServer
        /// Reads the log of the probe pod through the API.
        case logs
        /// Asks the API for a stream to the probe pod, as `kubectl exec` and `kubectl port-forward` do.
        case stream
        /// Reads whether the probe pod has got `name`, such as its token or enough processes.
        case podEnvironment
    }

    package var kind: Kind
    /// An IP address. Empty for a DNS server that `resolv.conf` names.
    package var host: String
    package var port: Int?
    package var name: String?

    package init(_ kind: Kind, _ host: String = "", port: Int? = nil, name: String? = nil) {
        (self.kind, self.host, self.port, self.name) = (kind, host, port, name)
    }
}

package enum ConnectionResult: String, Sendable, Codable {
    case open, refused
    /// The connection has timed out, or has no route.
    case lost
    /// The source lacks a program or a right for this test, or is a pod that has ended.
    case untestable
}

package struct ConnectionAnswer: Hashable, Sendable {
    package var result: ConnectionResult
    /// The server and the name of a DNS query, or a source port and address. `mark_translations` in `library/connections.sh` adds a word.
    package var details: [String]

    package init(_ result: ConnectionResult, details: [String] = []) { (self.result, self.details) = (result, details) }
}

/// A test into or out of one node, with the places from which it has worked before the node's steps.
package struct NetworkPath: Hashable, Sendable, Codable {
    package enum Source: Hashable, Sendable, Codable {
        case machine(node: String)
        case probePod
        /// A pod of the user, on another node.
        case pod(node: String, uid: String)
        /// The computer that executes the run.
        case `operator`
        /// Any API server of the cluster, on its way to the kubelet.
        case apiServer
    }

    package enum Destination: Hashable, Sendable, Codable {
        /// The machine in maintenance.
        case node
        /// Each probe pod has new addresses, so only the IP family of the test's host counts.
        case probePod
        case api
        case service(name: String)
        case pod(name: String, node: String)
        case otherNode(name: String)
        /// What the test itself names, such as a database or a registry.
        case other
    }

    /// The path works if it works from one of these.
    package var sources: [Source]
    package var destination: Destination
    package var test: ConnectionTest
    /// True if a refused connection is enough. It proves the way to a port whose program has left in the drain.
    package var acceptsRefusal: Bool
    /// True if the test has worked for another node too. That node can then show whether the destination is at fault.
    package var worksElsewhere = false
    /// True if the node has replaced the probe pod's address by its own. Nil for all other paths.
    package var needsSourceNAT: Bool?
    /// What the answer must still say: the status of an HTTP request, or that a datagram has kept its source address.
    package var requiredDetail: String?

    package init(
        from sources: [Source],
        to destination: Destination,
        _ test: ConnectionTest,
        acceptsRefusal: Bool = false
    ) {
        (self.sources, self.destination, self.test, self.acceptsRefusal) = (sources, destination, test, acceptsRefusal)
    }

    package var needsProbePod: Bool { destination == .probePod || sources.contains(.probePod) }

    package func accepts(_ result: ConnectionResult) -> Bool { result == .open || result == .refused && acceptsRefusal }

    package func accepts(_ answer: ConnectionAnswer) -> Bool {
        accepts(answer.result) && requiredDetail.map(answer.details.contains) ?? true
    }
}

extension String {
    /// True if this IP address is of version 6.
    package var isIPv6: Bool { contains(":") }
}
