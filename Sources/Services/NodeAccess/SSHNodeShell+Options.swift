import Config
import Execution
package import SSH

extension SSHNodeShell {
    /// How nodes are reached, and what their steps may do.
    package struct Options: Sendable {
        package var credentials: [SSHCredential]
        package var hostKeys: HostKeyPolicy
        package var timeouts: SSHTimeouts
        package var retry: SSHRetryPolicy
        /// Scripts of steps that ask for root go through sudo, unless the user is root.
        package var usesSudo = true
        /// What sudo is given on its standard input where it asks; nil where it must not ask.
        package var sudoPassword: String?
        /// The login name that needs no sudo.
        package var rootName = "root"
        /// Through which servers the nodes are reached, first to last.
        package var jumps: [SSHEndpoint]
        /// What is otherwise for some nodes, by their names.
        package var nodeRoutes: [String: NodeSSHRoute] = [:]
        /// The folder from which the files of uploads are seen.
        package var uploadFolder = "."
        /// How files are sent.
        package var transfer: SSHTransferOptions
        /// Values that no report may show.
        package var secrets: [String]
        /// How many connections may be in the making at once.
        package var maxConcurrentLogins = 32
        /// Tells a machine to reboot and returns before it does. With the exit status ``rebootForbidden``, it tells who forbids it.
        package var rebootCommand: String
        /// A file on the nodes whose content is another after each boot.
        package var bootIDFile: String
        /// Tells how long a script took.
        package var clock: any Clock<Duration>

        /// Since systemd 257, a program that must not be interrupted, such as a package manager, keeps root too from a reboot
        /// (org.freedesktop.login1(5), inhibitor locks). The command `reboot` passes over such locks: it is for machines on
        /// which systemd cannot be asked.
        package static let defaultRebootScript = """
            export LC_ALL=C
            words=$(systemctl reboot 2>&1) && exit 0
            case $words in
            *"already"*"in progress"*) exit 0 ;;
            *inhibit*)
                systemd-inhibit --list --no-pager --no-legend | grep "shutdown.*block" | tr -s " "
                exit \(rebootInhibitedExitCode) ;;
            esac
            exec reboot
            """
        /// `EX_TEMPFAIL` of sysexits.h.
        static let rebootInhibitedExitCode = 75
        /// See random(4).
        package static let linuxBootIDFile = "/proc/sys/kernel/random/boot_id"
        /// See machine-id(5).
        static let linuxMachineIDFile = "/etc/machine-id"

        package init(
            credentials: [SSHCredential],
            hostKeys: HostKeyPolicy,
            timeouts: SSHTimeouts = SSHTimeouts(),
            retry: SSHRetryPolicy = SSHRetryPolicy(),
            sudoPassword: String? = nil,
            jumps: [SSHEndpoint] = [],
            transfer: SSHTransferOptions = SSHTransferOptions(),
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

        /// The node's address, with what its way says of the connection.
        func endpoint(of node: NodeSSHTarget) -> SSHEndpoint {
            var endpoint = node.endpoint
            guard let route = nodeRoutes[node.node] else { return endpoint }
            endpoint.hostKeyAlias = route.hostKeyAlias
            endpoint.proxyCommand = route.proxyCommand
            endpoint.bindAddress = route.bindAddress
            return endpoint
        }

        /// How a step's scripts run.
        func become(_ step: PlaybookStep, user: String) -> RemoteScriptRenderer.SudoMode {
            guard step.become, usesSudo, user != rootName else { return .no }
            return sudoPassword.map { .sudoWithPassword($0) } ?? .sudo
        }

        /// The reboot command and its standard input; root's business whatever the step's scripts run as.
        func rebootCommand(user: String) -> (command: String, input: String) {
            let script = RemoteScriptRenderer.quoted(rebootCommand)
            guard usesSudo, user != rootName else { return ("sh -c \(script)", "") }
            guard let sudoPassword else { return ("sudo -n sh -c \(script)", "") }
            return ("sudo -S -p '' sh -c \(script)", sudoPassword + "\n")
        }

        /// Values that no report may show, the password among them.
        var allSecrets: [String] { secrets + (sudoPassword.map { [$0] } ?? []) }
    }
}
