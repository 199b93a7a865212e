/// The settings for Docker Compose hosts. Each host runs the same Compose projects on its own Docker engine.
package struct ComposeSettings: Hashable, Sendable {
    /// Each host is written as `[USER@]HOST[:PORT]`.
    package var hosts: [String]

    package var isConfigured: Bool { !hosts.isEmpty }

    package init(hosts: [String] = []) { self.hosts = hosts }
}

/// Shell scripts that take a host out of a load balancer and put it back. They get the host's name in `$HOST`.
package struct LoadBalancerSettings: Hashable, Sendable {
    /// The machines on which the load balancer scripts run. Each script runs on all of them. If empty, the scripts run
    /// on the computer that runs Evenkeel.
    package var via: [String]
    /// Stops sending new connections to the host.
    package var drainScript: String
    /// A script that exits with 0 when the load balancer has no open connections to the host. If nil, Evenkeel does not
    /// wait for the connections to end.
    package var idleCheckScript: String?
    /// A script that stops all traffic to the host, including sticky sessions. It runs after the open connections have
    /// ended. Nil if `drainScript` is enough.
    package var disableScript: String?
    /// Sends traffic to the host again.
    package var enableScript: String
    /// A script that exits with 0 if the host is configured in the load balancer. Nil if that cannot be checked.
    package var hasHostScript: String?
    /// A script that gets the names of hosts as its arguments. It prints `host HOST BACKEND/SERVER` for each of their
    /// servers, and then HAProxy's `show stat`. Nil if the state of the load balancer cannot be read.
    package var stateScript: String?

    package init(
        via: [String] = [],
        drainScript: String,
        idleCheckScript: String? = nil,
        disableScript: String? = nil,
        enableScript: String,
        hasHostScript: String? = nil
    ) {
        (self.via, self.drainScript, self.idleCheckScript, self.disableScript, self.enableScript, self.hasHostScript) =
            (via, drainScript, idleCheckScript, disableScript, enableScript, hasHostScript)
    }

    /// Creates the scripts for HAProxy's runtime API (management.txt, section 9.3).
    ///
    /// In the state `drain`, a server still gets users with a sticky session (by cookie or stick table). In the state
    /// `maint`, a server gets no traffic.
    ///
    /// - Parameters:
    ///   - socket: HAProxy's stats socket, with `level admin`.
    ///   - servers: each as `BACKEND/SERVER`.
    package init(via: [String], haproxy socket: String, servers: [String]) {
        let socat = "socat -t 5 stdio unix-connect:'\(socket)'"
        // Returns a script that sets the state of the host's servers in HAProxy.
        //
        // HAProxy answers with an empty line on success. "No such server." is accepted too, because some hosts are not
        // behind HAProxy.
        func set(_ state: String) -> String {
            servers.map { server in
                """
                answer=$(echo "set server \(server) state \(state)" | \(socat)) || exit 1
                case "$answer" in '' | 'No such server.') ;; *) echo "$answer" && exit 1 ;; esac
                """
            }.joined(separator: "\n")
        }
        let names = servers.map { "\"\($0)\"" }.joined(separator: " ")
        // This script checks that the host has no open sessions in HAProxy. The fifth column of `show stat` is the
        // number of open sessions.
        let idleCheck = """
            open=$(echo 'show stat' | \(socat)) || exit 1
            for server in \(names); do
              echo "$open" | awk -F, -v server="$server" '$1 "/" $2 == server && $5 > 0 { busy = 1 } END { exit busy }' || exit 1
            done
            """
        // If HAProxy does not answer, assume that the host is configured in HAProxy. The next command to HAProxy then
        // reports the error.
        let hasHostCheck = """
            table=$(echo 'show stat' | \(socat)) || exit 0
            for server in \(names); do
              echo "$table" | awk -F, -v server="$server" '$1 "/" $2 == server { found = 1 } END { exit !found }' && exit 0
            done
            exit 1
            """
        self.init(
            via: via,
            drainScript: set("drain"),
            idleCheckScript: idleCheck,
            disableScript: set("maint"),
            enableScript: set("ready"),
            hasHostScript: hasHostCheck
        )
        // The shell makes the names of the servers, because the user may write any expansion of `$HOST`.
        stateScript = """
            export HOST
            for HOST in "$@"; do
              for server in \(names); do echo "host $HOST $server"; done
            done
            echo 'show stat' | \(socat)
            """
    }
}
