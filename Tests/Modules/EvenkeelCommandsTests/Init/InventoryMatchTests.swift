import ClusterModel
import Config
import NodeAccess
import Testing

@testable import EvenkeelCommands

/// Tests how the hosts of an inventory are assigned to Nodes and machines.
struct InventoryMatchTests {
    /// Returns a cluster whose Nodes have the addresses 10.0.0.1, 10.0.0.2 and so on. The first is the control plane.
    private func cluster(_ names: String..., version: String = "1.33.4") -> Cluster {
        Cluster(
            nodes: names.enumerated().map { index, name in
                Node(
                    name: name,
                    labels: index == 0 ? ["node-role.kubernetes.io/control-plane": ""] : [:],
                    allocatable: ResourceAmounts(),
                    kubeletVersion: Version(version),
                    address: "10.0.0.\(index + 1)"
                )
            }
        )
    }

    /// - Parameter hosts: the JSON members of each host's variables, by the host's name.
    private func match(
        _ hosts: [String: String],
        group: String = "nodes",
        _ cluster: Cluster
    ) throws -> InventoryHostToNodeMapping {
        let variables = hosts.map { #""\#($0.key)": {\#($0.value)}"# }.joined(separator: ", ")
        let listing = #"{"_meta": {"hostvars": {\#(variables)}}, "\#(group)": {"hosts": \#(Array(hosts.keys))}}"#
        return InventoryHostToNodeMapping(try #require(AnsibleInventory(listing: listing)), cluster)
    }

    @Test func `a host is found by its name, its address or its short name`() throws {
        let hosts = [
            "A": "", "second": #""ansible_host": "10.0.0.2""#, "c.example.com": "", "d": "",
            "fifth": #""ansible_host": "192.0.2.5", "ip": "10.0.0.5""#,
        ]
        let found = try match(hosts, cluster("a", "b", "c", "d.example.com", "e", "f"))
        let names = ["a": "A", "b": "second", "c": "c.example.com", "d.example.com": "d", "e": "fifth"]
        #expect(found.hosts.mapValues(\.name) == names)
        #expect(found.lines(nodeCount: 6) == ["The inventory covers 5 of 6 nodes. Missing: f."])
    }

    @Test func `a short name that fits several machines, or another domain, is not guessed`() throws {
        let hosts = ["a.east": "", "a.west": "", "b.east": "", "c": "", "10.9.9.9": ""]
        #expect(try match(hosts, cluster("a", "b.west", "c.east", "c.west")).hosts.isEmpty)
    }

    @Test func `values that all hosts share are written once, and the command line wins`() throws {
        let hosts = [
            "a": #""ansible_user": "ops", "ansible_port": 2201"#,
            "b": #""ansible_user": "ops", "ansible_port": "2202", "ansible_host": "192.0.2.2""#,
        ]
        let found = try match(hosts, cluster("a", "b"))
        let plain = found.sshSettings(overriddenBy: NodeSSHSettings())
        #expect(plain.shared == NodeSSHSettings(user: "ops"))
        #expect(plain.own == ["a": NodeSSHSettings(port: 2201), "b": NodeSSHSettings(host: "192.0.2.2", port: 2202)])
        let flags = NodeSSHSettings(port: 22, user: "kim")
        #expect(found.sshSettings(overriddenBy: flags).shared == flags)
        #expect(found.sshSettings(overriddenBy: flags).own == ["b": NodeSSHSettings(host: "192.0.2.2")])
    }

    @Test func `a ProxyJump and Kubespray's bastion become jump hosts`() throws {
        let hosts = [
            "a": #""ansible_ssh_common_args": "-o ProxyJump=kim@gate,inner:22""#, "b": "",
            "bastion": #""ansible_host": "192.0.2.9", "ansible_user": "ops""#,
        ]
        let own = try match(hosts, group: "kube_control_plane", cluster("a", "b"))
            .sshSettings(overriddenBy: NodeSSHSettings()).own
        #expect(own.mapValues(\.jump) == ["a": ["kim@gate", "inner:22"], "b": ["ops@192.0.2.9"]])
    }

    @Test func `a value that cannot be used is named without its content`() throws {
        let variables = """
            "ansible_user": "{{ login }}", "ansible_host": {"__ansible_vault": "x"}, "ansible_port": 70000,
            "ansible_private_key_file": "/missing", "ansible_ssh_pass": "hunter2",
            "ansible_ssh_common_args": "-o ProxyCommand='sshpass -p hunter2 ssh -W %h:%p gate'"
            """
        let found = try match(["a": variables], cluster("a"))
        #expect(found.hosts["a"]?.ssh == NodeSSHSettings())
        let notes = [
            "  ansible_host is ignored on hosts where it is encrypted (a)",
            "  ansible_port is ignored on hosts where it is not a valid port number (a)",
            "  ansible_private_key_file is ignored on hosts where it does not point to a file on this host (a)",
            "  ansible_ssh_common_args is ignored on hosts where it configures a proxy other than ProxyJump; use --jump instead (a)",
            "  ansible_ssh_pass is ignored: Evenkeel logs in with an SSH key instead (a)",
            "  ansible_user is ignored on hosts where it is a Jinja template (a)",
        ]
        #expect(found.lines(nodeCount: 1) == ["The inventory covers all nodes."] + notes)
    }

    @Test func `an etcd host is a machine unless it is a Node under another name`() throws {
        let hosts = ["a": "", "etcd1": #""ansible_host": "10.0.0.1""#, "etcd2": #""ansible_host": "10.0.0.9""#]
        let found = DiscoveredMachines(in: cluster("a"), try match(hosts, group: "etcd", cluster("a")))
        #expect(found.confirmed == [NonNodeControlPlaneMachine(name: "etcd2", address: "10.0.0.9", role: .etcd)])
    }

    @Test func `an etcd host needs a confirmation if the inventory lacks a control-plane node`() throws {
        let nodes = cluster("a", "b")
        let found = DiscoveredMachines(in: nodes, try match(["first": "", "b": ""], group: "etcd", nodes))
        #expect(found.confirmed.isEmpty && found.unconfirmed.map(\.name) == ["first"])
    }

    @Test func `the group controller has machines only in a k0s cluster`() throws {
        let hosts = ["k0s-1": ""]
        #expect(try match(hosts, group: "controller", cluster("a")).machines.isEmpty)
        let k0s = try match(hosts, group: "controller", cluster("a", version: "1.33.4+k0s"))
        #expect(k0s.machines == [NonNodeControlPlaneMachine(name: "k0s-1", address: "k0s-1", role: .controller)])
    }

    @Test func `etcd hosts that only the API servers name are offered as a comment that can be switched on`() throws {
        var nodes = cluster("a", "b")
        nodes.datastoreHosts = ["10.0.0.1", "b.example.com", "fd00::9"]
        var file = SettingsFileTemplate(name: "site", nodeZones: [], timeZone: "UTC")
        file.unconfirmedMachines = DiscoveredMachines(in: nodes, nil).unconfirmed
        #expect(try Settings.load(file: "f", text: file.text).machines.isEmpty)
        let confirmed = file.text.replacing("# machines:", with: "machines:").replacing("#   - ", with: "  - ")
        #expect(try Settings.load(file: "f", text: confirmed).machines.map(\.address) == ["fd00::9"])
        file.nodes = [file.unconfirmedMachines[0].name: NodeSSHSettings(user: "etcd")]
        #expect(try Settings.load(file: "f", text: file.text).nodes.isEmpty)
    }
}
