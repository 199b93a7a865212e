import BuiltInPlaybooks
package import Config
import NodeAPI
package import SSH

extension SSHNodeShell {
    /// The options for connecting to nodes and running steps on them.
    package struct Options: Sendable {
        package var credentials: [SSHCredential]
        package var hostKeys: HostKeyPolicy
        package var timeouts: SSHTimeouts
        package var retry: SSHRetryPolicy
        /// If true, steps that need root run with sudo, unless the login user is root.
        package var usesSudo = true
        /// The password that is passed to sudo on standard input. Nil if sudo must work without a password.
        package var sudoPassword: String?
        /// The name of the root user. A login with this name needs no sudo.
        package var rootName = "root"
        /// The jump hosts through which the nodes are reached, first to last.
        package var jumps: [SSHEndpoint]
        /// The SSH options of single nodes, by node name. They override the general options.
        package var nodeRoutes: [String: NodeSSHRoute] = [:]
        /// The base folder for relative paths of files to upload.
        package var uploadFolder = "."
        /// The folder on each node in which uploads wait. A relative path begins in the login user's home.
        package var stagingFolder = ".evenkeel"
        /// The folder for the whole output of steps. Nil to keep only the end of each output.
        package var logFolder: String?
        package var operatorComputer = LocalPlaybookScriptRunner()
        /// Where the playbook's `needed` script runs. The programs listed under `requires` must be installed there too.
        package var mainLocation = PlaybookStep.ExecutionHost.node
        /// Nil unless the playbook comes from an order.
        var uploadRules: OrderUploadRules?
        var warn: @Sendable (String) -> Void = { _ in }
        package var transfer: SSHUploadOptions
        /// Secret values that must be masked in all output and reports.
        package var secrets: [String]
        /// The maximum number of connections that are being set up at the same time.
        package var maxConcurrentLogins = 32
        /// The command that starts a reboot, and returns before the node goes down. If a program blocks the reboot,
        /// prints its name and exits with ``rebootInhibitedExitCode``.
        package var rebootCommand: String
        /// The site's command that resets the machine `$NODE`. It runs on this computer.
        package var resetCommand: SiteCommand?
        /// A file on the nodes whose content changes with each boot.
        package var bootIDFile: String
        /// Measures how long a script runs.
        package var clock: any Clock<Duration>

        /// Reboots with `systemctl`. Falls back to `reboot` only if systemd is not usable.
        ///
        /// A package manager can block reboots with an inhibitor lock. Only since systemd 257 does `systemctl` respect
        /// it for root (org.freedesktop.login1(5)), so the script asks first.
        package static let defaultRebootScript = """
            export LC_ALL=C
            \(BuiltInPlaybooks.text(of: "library/reboot.sh") ?? "")
            shutdown_inhibitors | grep . && exit \(rebootInhibitedExitCode)
            verb=reboot
            [ ! -e /run/evenkeel-kexec ] || verb=kexec
            words=$(systemctl $verb 2>&1) && exit 0
            case $words in
            *"already"*"in progress"*) exit 0 ;;
            *inhibit*) echo "$words"; exit \(rebootInhibitedExitCode) ;;
            esac
            exec reboot
            """
        /// The exit code of the reboot command if another program blocks the reboot. The value is `EX_TEMPFAIL` of
        /// sysexits.h.
        static let rebootInhibitedExitCode = 75
        /// The file with a random ID that changes with each boot; see random(4).
        package static let linuxBootIDFile = "/proc/sys/kernel/random/boot_id"
        /// The file with the permanent ID of the installed system; see machine-id(5).
        static let linuxMachineIDFile = "/etc/machine-id"

        package init(
            credentials: [SSHCredential],
            hostKeys: HostKeyPolicy,
            timeouts: SSHTimeouts = SSHTimeouts(),
            retry: SSHRetryPolicy = SSHRetryPolicy(),
            sudoPassword: String? = nil,
            jumps: [SSHEndpoint] = [],
            transfer: SSHUploadOptions = SSHUploadOptions(),
            secrets: [String] = [],
            rebootCommand: String = defaultRebootScript,
            bootIDFile: String = linuxBootIDFile,
            clock: any Clock<Duration> = ContinuousClock()
        ) {
            self.credentials = credentials
            self.hostKeys = hostKeys
            self.timeouts = timeouts
            self.retry = retry
            self.sudoPassword = sudoPassword
            self.jumps = jumps
            self.transfer = transfer
            self.secrets = secrets
            self.rebootCommand = rebootCommand
            self.bootIDFile = bootIDFile
            self.clock = clock
        }

        func route(to node: NodeSSHTarget) -> NodeSSHRoute {
            nodeRoutes[node.node]
                ?? NodeSSHRoute(
                    auth: AuthOptions(credentials: credentials, hostKeys: hostKeys),
                    jumps: jumps.map {
                        JumpHostOptions(endpoint: $0, auth: AuthOptions(credentials: credentials, hostKeys: hostKeys))
                    }
                )
        }

        /// The node's SSH endpoint, with the node's own host key alias, proxy command and bind address.
        func endpoint(of node: NodeSSHTarget) -> SSHEndpoint {
            var endpoint = node.endpoint
            guard let route = nodeRoutes[node.node] else { return endpoint }
            endpoint.hostKeyAlias = route.hostKeyAlias
            endpoint.proxyCommand = route.proxyCommand
            endpoint.bindAddress = route.bindAddress
            endpoint.configuration = route.configuration
            endpoint.controlPath = route.controlPaths[node.endpoint]
            return endpoint
        }

        func sudoMode(for step: PlaybookStep, user: String) -> RemoteScriptRenderer.SudoMode {
            guard step.become, usesSudo, user != rootName else { return .no }
            return sudoPassword.map { .sudoWithPassword($0) } ?? .sudo
        }

        /// All secret values that must be masked in output and reports, including the sudo password.
        var allSecrets: [String] { secrets + (sudoPassword.map { [$0] } ?? []) }
    }
}
