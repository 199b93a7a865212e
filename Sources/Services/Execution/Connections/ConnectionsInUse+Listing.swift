import ClusterModel
package import Rollout

extension ConnectionsInUse {
    /// What the API says about a node's ports.
    package struct Declared: Sendable {
        /// The addresses of the node, the preferred one first.
        package var addresses: [String] = []
        package var ports: [Int] = []
        /// Most of these are not in use on each node, so only a few are tried.
        package var nodePorts: [Int] = []
        /// A connection without a login counts as an attack for fail2ban. The new login tests this port.
        package var sshPort = 22
        /// The address at which pods reach the API.
        package var apiHost = ""

        package init() {}
    }

    private static let maxPorts = 24
    private static let maxNodePorts = 4
    private static let maxClients = 4
    private static let maxDestinations = 12
    /// The ports of DHCP clients, and those of Docker's API, which hardening often closes.
    private static let ignoredPorts: Set = [22, 68, 546, 2375, 2376]
    /// The kernel chooses other ports from 32768 on by chance.
    private static let wireGuardPorts = 51820...51871

    /// Takes a sample of the lines of `connections_in_use` in `library/connections-in-use.sh`.
    package init(lines: [String], declared: Declared) {
        self.init()
        let rows = Dictionary(grouping: lines.map { $0.split(separator: " ").map(String.init) }) { $0.first ?? "" }
        func fields(of kind: String, _ count: Int) -> [[String]] {
            rows[kind, default: []].filter { $0.count == count + 1 }.map { Array($0.dropFirst()) }
        }
        func port(_ text: String) -> Int? {
            Int(text).flatMap { Self.ignoredPorts.contains($0) || $0 == declared.sshPort ? nil : $0 }
        }
        func destinations(of kind: String) -> [ConnectionTest] {
            fields(of: kind, 3).compactMap { row in port(row[2]).map { ConnectionTest(.tcp, row[1], port: $0) } }
                .prefix(Self.maxDestinations).map(\.self)
        }
        let own = fields(of: "address", 1).map { $0[0] }
        let known = declared.addresses.filter(own.contains)
        addresses = (known.isEmpty ? Array(own.prefix(1)) : known).firstOfEachFamily
        let listening = fields(of: "listening", 3)
        func listens(_ kind: String, _ port: Int) -> Bool { listening.contains { $0[0] == kind && $0[1] == "\(port)" } }

        let sshClients = Set(fields(of: "in", 6).filter { $0[3] == "\(declared.sshPort)" }.map { $0[4] })
        for row in fields(of: "in", 6) {
            // A virtual address moves to another machine, so the node's own address stands for it.
            let host = own.contains(row[2]) ? row[2] : addresses.first { $0.isIPv6 == row[2].isIPv6 }
            guard let host, let kind = ConnectionTest.Kind(rawValue: row[1]), let number = port(row[3]),
                kind == .tcp || listens(row[1], number)
            else { continue }
            update(ConnectionTest(kind, host, port: number)) { port in
                if port.clients.count < Self.maxClients, !port.clients.contains(row[4]) { port.clients.append(row[4]) }
                if kind == .tcp, sshClients.contains(row[4]) { port.hasSSHClient = true }
                if row[5] == "direct", listens(row[1], number) { port.isDirect = true }
            }
        }
        ports = Array(ports.prefix(Self.maxPorts))
        let numbers = declared.ports.prefix(Self.maxPorts) + declared.nodePorts.prefix(Self.maxNodePorts)
        for host in addresses {
            for number in numbers where port("\(number)") != nil {
                update(ConnectionTest(.tcp, host, port: number)) { $0.isDirect = listens("tcp", number) }
            }
            for row in listening {
                guard let kind = ConnectionTest.Kind(rawValue: row[0]), let number = port(row[1]),
                    number < 32768 || Self.wireGuardPorts.contains(number)
                else { continue }
                let isTunnel = kind == .udp && row[2] == "kernel"
                if isTunnel || row[2] == "dockerd" {
                    update(ConnectionTest(kind, host, port: number)) { $0.isTunnel = isTunnel }
                }
            }
        }
        ofPods = destinations(of: "pod")
        ofMachine =
            destinations(of: "machine") + fields(of: "name", 1).map { ConnectionTest(.name, name: $0[0]) }
            + fields(of: "image", 1).map { ConnectionTest(.image, name: $0[0]) }
        ofMachine += fields(of: "kubeconfig", 1).map { ConnectionTest(.kubeconfig, name: $0[0]) }
        ofMachine += fields(of: "server", 1).map { ConnectionTest(.ownServer, declared.apiHost, name: $0[0]) }
    }

    private mutating func update(_ test: ConnectionTest, _ change: (inout Port) -> Void) {
        let index = ports.firstIndex { $0.test == test } ?? ports.count
        if index == ports.count { ports.append(Port(test)) }
        change(&ports[index])
    }
}

extension [String] {
    /// The first IPv4 address and the first IPv6 address, in their order.
    var firstOfEachFamily: [String] {
        guard let first else { return [] }
        return [first] + filter { $0.isIPv6 != first.isIPv6 }.prefix(1)
    }
}
