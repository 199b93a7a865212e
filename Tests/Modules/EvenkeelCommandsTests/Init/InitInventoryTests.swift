import Foundation
import Testing

/// Tests `evenkeel init --inventory` with the real `ansible-inventory`, on the folder layout of Kubespray.
struct InitInventoryTests {
    private static let ini = """
        [kube_control_plane]
        worker-1 ansible_host=127.0.78.1
        [etcd]
        store ansible_host=127.0.78.5
        [etcd:children]
        kube_control_plane
        [kube_node]
        worker-[2:3]
        fourth ansible_host=127.0.78.4

        """

    private static let yaml = """
        kube_control_plane: {hosts: {worker-1: {ansible_host: 127.0.78.1}}}
        etcd: {hosts: {store: {ansible_host: 127.0.78.5}}, children: {kube_control_plane: {}}}
        kube_node: {hosts: {"worker-[2:3]": {}, fourth: {ansible_host: 127.0.78.4}}}

        """

    private static let command = "init --kubeconfig kubeconfig --known-hosts known_hosts --inventory"

    @Test(arguments: [("inventory.ini", ini), ("hosts.yaml", yaml)])
    func `the settings from an inventory are enough to log in, and have no password`(
        name: String,
        text: String
    ) async throws {
        try await SSHClusterFixture.with(machines: 5) { site in
            try site.scratch.remove("evenkeel.yaml")
            try site.scratch.write("", to: "spray/upgrade-cluster.yml")
            let inventory = try site.scratch.write(text, to: "spray/inventory/site/\(name)")
            let variables = """
                ansible_user: \(NSUserName())
                ansible_port: \(site.port)
                ansible_ssh_private_key_file: client_key
                ansible_become_password: hunter2
                """
            try site.scratch.write(variables, to: "spray/inventory/site/group_vars/all/all.yml")

            let result = try await site.run("\(Self.command) spray/inventory/site/\(name)")
            result.prints("The inventory covers 4 of 5 nodes. Missing: worker-5.", "ansible_become_password is ignored")
                .prints("External hosts: store.", "SSH login succeeded on only 5 of 6 machines.")
                .prints("--input KUBESPRAY=\(site.scratch.path("spray")) ", "--input INVENTORY=\(inventory) ")
            let settings = try site.scratch.text("evenkeel.yaml")
            #expect(settings.contains("  - {name: store, address: '127.0.78.5', role: etcd}\n"))
            #expect(!(settings + result.output + result.errors).contains("hunter2"))
            try await site.run("exec --selector role!=bystander -- true")
        }
    }

    @Test func `a key below the home directory and a local host both get their login`() async throws {
        try await SSHClusterFixture.with { site in
            try site.scratch.remove("evenkeel.yaml")
            let login =
                "ansible_user=\(NSUserName()) ansible_port=\(site.port) ansible_ssh_private_key_file=~/client_key"
            try site.scratch.write("worker-1 ansible_connection=local\nworker-[2:5] \(login)\n", to: "hosts.ini")
            try await site.shell("HOME=$PWD \"$0\" \(Self.command) hosts.ini")
                .prints("ansible_connection is local", "(worker-1)", "SSH login succeeded on only 4 of 5 nodes")
            #expect(
                try site.scratch.text("evenkeel.yaml").hasPrefix(
                    "# yaml-language-server: $schema=./evenkeel.schema.json"
                )
            )
            #expect(try site.scratch.text("evenkeel.schema.json").contains("maxOut"))
        }
    }

    @Test func `without Ansible, its listing from another computer is accepted`() async throws {
        try await SSHClusterFixture.with(machines: 5) { site in
            try site.scratch.remove("evenkeel.yaml")
            try site.scratch.write(Self.ini, to: "hosts.ini")
            let login = "--user \(NSUserName()) --port \(site.port) --identity client_key"
            let result = try await site.shell(
                """
                ! PATH=/missing "$0" \(Self.command) hosts.ini || exit 1
                LC_ALL=C.UTF-8 ansible-inventory -i hosts.ini --list </dev/null >inventory.json 2>/dev/null
                PATH=/missing "$0" \(Self.command) inventory.json \(login)
                """
            )
            result.says("not on the PATH: install ansible-core").prints("The inventory covers 4 of 5 nodes.")
        }
    }

    @Test func `a wrong inventory gets one message without its content, and nothing is written`() async throws {
        try await SSHClusterFixture.with { site in
            try site.scratch.remove("evenkeel.yaml")
            try site.scratch.write("[all]\nworker-1 ansible_password=my hunter2\n", to: "broken.ini")
            let broken = try await site.run("\(Self.command) broken.ini", exits: 1)
                .says("Ansible cannot parse broken.ini")
            #expect(!broken.errors.contains("hunter2"))

            try site.scratch.write("[web]\nshop-1\n", to: "other/hosts.ini")
            try await site.run("\(Self.command) other/hosts.ini", exits: 64)
                .says("no host in other/hosts.ini matches the name or address of any node in this cluster")
            try site.scratch.write("$ANSIBLE_VAULT;1.1;AES256\n3031\n", to: "other/group_vars/all.yml")
            try await site.run("\(Self.command) other/hosts.ini", exits: 1).says("ANSIBLE_VAULT_PASSWORD_FILE")
            try await site.run("\(Self.command) missing.ini", exits: 64).says("inventory missing.ini not found")
            #expect(!site.scratch.has("evenkeel.yaml"))
        }
    }
}
