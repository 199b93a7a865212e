import Foundation

/// The machine ID and boot ID of a simulated Linux node.
///
/// Both are derived from the node's IP address. So the fake cluster and the demo's sshd agree on them without
/// communicating.
package struct FakeMachineIdentity: Hashable, Sendable {
    package let machineID: String
    package let bootID: String

    package init(address: String) {
        // Hash with FNV-1a, which gives the same value in every process.
        let seed = address.utf8.reduce(0xCBF2_9CE4_8422_2325) { ($0 ^ UInt64($1)) &* 0x100_0000_01B3 }
        var random = FakeClusterRandomGenerator(seed: seed)
        machineID = random.uuid().filter { $0 != "-" }
        bootID = random.uuid()
    }

    /// Returns a `ForceCommand` that makes one sshd report a different machine ID and boot ID at each address.
    ///
    /// Writes its files to `folder`, which the login user must be able to read while the sshd runs.
    package static func forcedCommand(for addresses: [String], in folder: String) throws -> String {
        let files = FileManager.default
        for address in addresses {
            let own = "\(folder)/identities/\(address)"
            let identity = FakeMachineIdentity(address: address)
            try files.createDirectory(atPath: own, withIntermediateDirectories: true)
            try Data("\(identity.machineID)\n".utf8).write(to: URL(fileURLWithPath: own + "/machine-id"))
            try Data("\(identity.bootID)\n".utf8).write(to: URL(fileURLWithPath: own + "/boot_id"))
        }
        let script = "\(folder)/identities/session"
        try Data(sessionScript(in: folder).utf8).write(to: URL(fileURLWithPath: script))
        try files.setAttributes([.posixPermissions: 0o755], ofItemAtPath: script)
        return script
    }

    /// Returns the script that runs each SSH command. It redirects reads of the machine ID and boot ID to per-node
    /// files, because all simulated nodes share one file system.
    private static func sessionScript(in folder: String) -> String {
        #"""
        #!/bin/sh
        # Runs the SSH client's command as the simulated machine whose address the client connected to.
        words=$SSH_CONNECTION
        own="\#(folder)/identities/$(set -f; set -- $words; echo "$3")"

        put() {
            rest=$command command=
            while [ "${rest#*"$1"}" != "$rest" ]; do
                command=$command${rest%%"$1"*}$2
                rest=${rest#*"$1"}
            done
            command=$command$rest
        }

        # Over SSH, bash reads .bashrc only if SHLVL shows that it is the outermost shell.
        unset SHLVL
        case ${SSH_ORIGINAL_COMMAND-} in
        '') exec "$SHELL" -l ;;
        internal-sftp)
            for server in /usr/lib/openssh /usr/libexec/openssh /usr/lib/ssh /usr/libexec; do
                [ ! -x "$server/sftp-server" ] || exec "$server/sftp-server"
            done
            echo "there is no sftp-server here" >&2
            exit 127
            ;;
        esac
        command=$SSH_ORIGINAL_COMMAND
        put /proc/sys/kernel/random/boot_id "$own/boot_id"
        put /etc/machine-id "$own/machine-id"
        exec "$SHELL" -c "$command"

        """#
    }
}
