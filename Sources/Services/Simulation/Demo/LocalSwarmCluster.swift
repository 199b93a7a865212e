import CEmbeddedFiles
import Foundation

/// A Docker Swarm on the local computer. Each Swarm host has its own Docker engine, sshd and address. The hosts share
/// only the kernel.
///
/// Shell scripts that are embedded in Evenkeel set the swarm up.
package struct LocalSwarmCluster: Sendable {
    /// The required programs, each with its Debian package.
    private static let requiredPrograms = [
        ("dockerd", "docker.io"), ("docker", "docker.io"), ("iptables", "iptables"), ("busybox", "busybox-static"),
        ("sshd", "openssh-server"), ("ssh-keygen", "openssh-client"), ("ip", "iproute2"), ("unshare", "util-linux"),
        ("setpriv", "util-linux"), ("bash", "bash"),
    ]

    private static let scripts = [
        ("swarm.sh", String(cString: embedded_swarm_sh)), ("hosts.sh", String(cString: embedded_hosts_sh)),
        ("waiting.sh", String(cString: embedded_waiting_sh)), ("tour.sh", String(cString: embedded_tour_sh)),
    ]

    /// Returns the reason why the local computer cannot run the swarm, in one line. Nil if it can.
    package static func reasonCannotRun(user: UInt32, path: [String]) -> String? {
        if user != 0 { return "starting the demo's Docker engines requires root: rerun the command with sudo" }
        let missing = requiredPrograms.filter { program in
            !path.contains { FileManager.default.isExecutableFile(atPath: "\($0)/\(program.0)") }
        }
        if missing.isEmpty { return nil }
        let packages = missing.map(\.1).reduce(into: [String]()) { if !$0.contains($1) { $0.append($1) } }
        return
            "this host is missing \(missing.map(\.0).joined(separator: ", ")): install \(packages.joined(separator: ", "))"
    }

    /// Writes the scripts into a folder.
    package static func write(to folder: String) throws {
        for (name, text) in scripts {
            let path = "\(folder)/\(name)"
            try Data(text.utf8).write(to: URL(fileURLWithPath: path))
            try FileManager.default.setAttributes([.posixPermissions: 0o700], ofItemAtPath: path)
        }
    }
}
