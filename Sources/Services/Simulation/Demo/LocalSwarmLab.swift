import Foundation

/// A Docker Swarm on this machine: hosts with an engine, an sshd and an address each, that share nothing but the kernel.
///
/// It is made by the shell scripts in `Engines`, which the program brings along.
package struct LocalSwarmLab: Sendable {
    /// What it needs, and the Debian package that has it.
    private static let requiredPrograms = [
        ("dockerd", "docker.io"), ("docker", "docker.io"), ("iptables", "iptables"), ("busybox", "busybox-static"),
        ("sshd", "openssh-server"), ("ssh-keygen", "openssh-client"), ("ip", "iproute2"), ("unshare", "util-linux"),
        ("setpriv", "util-linux"), ("bash", "bash"),
    ]

    private static let scripts = [
        ("swarm.sh", PackageResources.swarm_sh), ("hosts.sh", PackageResources.hosts_sh),
        ("waiting.sh", PackageResources.waiting_sh), ("tour.sh", PackageResources.tour_sh),
    ]

    /// Why this machine cannot run one, in one line; nil where it can.
    package static func obstacle(user: UInt32, path: [String]) -> String? {
        if user != 0 { return "Docker engines need root: run it with sudo" }
        let missing = requiredPrograms.filter { program in
            !path.contains { FileManager.default.isExecutableFile(atPath: "\($0)/\(program.0)") }
        }
        if missing.isEmpty { return nil }
        let packages = missing.map(\.1).reduce(into: [String]()) { if !$0.contains($1) { $0.append($1) } }
        return
            "this machine has no \(missing.map(\.0).joined(separator: ", ")): install \(packages.joined(separator: ", "))"
    }

    /// Writes the scripts into a folder.
    package static func write(to folder: String) throws {
        for (name, bytes) in scripts {
            let path = "\(folder)/\(name)"
            try Data(bytes).write(to: URL(fileURLWithPath: path))
            try FileManager.default.setAttributes([.posixPermissions: 0o700], ofItemAtPath: path)
        }
    }
}
