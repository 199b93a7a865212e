/// Hosts with a Docker engine each, on which Compose runs the same projects.
package struct ComposeSettings: Hashable, Sendable {
    /// Each as `[USER@]HOST[:PORT]`.
    package var hosts: [String]

    package var isConfigured: Bool { !hosts.isEmpty }

    package init(hosts: [String] = []) { self.hosts = hosts }
}

/// How a load balancer is told that a host leaves and comes back: three lines of shell, which get the host's name as `$HOST`.
package struct LoadBalancerSettings: Hashable, Sendable {
    /// The machines on which they run, all of them; none for this machine.
    package var via: [String]
    /// Sends the host nobody new.
    package var drainScript: String
    /// Ends with 0 as soon as nobody is served there any more; nil for no wait.
    package var idleCheckScript: String?
    /// Keeps even users with a session on the host away from it, once it is idle; nil where `out` does so.
    package var disableScript: String?
    /// Sends the host users again.
    package var enableScript: String
    /// Ends with 0 where the balancer has the host; nil where that cannot be asked.
    package var hasHostScript: String?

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

    /// The lines for HAProxy's runtime API (management.txt, section 9.3).
    ///
    /// A server in the state `drain` still gets the users whose cookie or stick table names it; one in `maint` gets nobody.
    ///
    /// - Parameters:
    ///   - socket: with `level admin`.
    ///   - servers: each as `BACKEND/SERVER`.
    package init(via: [String], haproxy socket: String, servers: [String]) {
        let socat = "socat -t 5 stdio unix-connect:'\(socket)'"
        // HAProxy answers an order with nothing but a line's end, and a mistake with words. A host that it does not know, such as
        // one with a database only, is no mistake, as long as it knows others.
        func set(_ state: String) -> String {
            servers.map { server in
                """
                answer=$(echo "set server \(server) state \(state)" | \(socat)) || exit 1
                case "$answer" in '' | 'No such server.') ;; *) echo "$answer" && exit 1 ;; esac
                """
            }.joined(separator: "\n")
        }
        let names = servers.map { "\"\($0)\"" }.joined(separator: " ")
        // The fifth column of the statistics has the sessions that are open.
        let idle = """
            open=$(echo 'show stat' | \(socat)) || exit 1
            for server in \(names); do
              echo "$open" | awk -F, -v server="$server" '$1 "/" $2 == server && $5 > 0 { busy = 1 } END { exit busy }' || exit 1
            done
            """
        // One that does not answer says so as soon as it is given an order.
        let known = """
            table=$(echo 'show stat' | \(socat)) || exit 0
            for server in \(names); do
              echo "$table" | awk -F, -v server="$server" '$1 "/" $2 == server { found = 1 } END { exit !found }' && exit 0
            done
            exit 1
            """
        self.init(
            via: via,
            drainScript: set("drain"),
            idleCheckScript: idle,
            disableScript: set("maint"),
            enableScript: set("ready"),
            hasHostScript: known
        )
    }
}
