import BuiltInPlaybooks
package import ClusterModel
package import NodeAPI
import SSH
import Support

/// Facts that a node reports over SSH: operating system, versions, disks, clock and certificates.
package struct NodeFacts: Hashable, Sendable, Codable {
    package struct Disk: Hashable, Sendable, Codable {
        /// The mount point.
        package var path: String
        package var totalBytes: UInt64
        package var freeBytes: UInt64
    }

    package struct Certificate: Hashable, Sendable, Codable {
        package var path: String
        package var expires: Instant
    }

    /// The `PRETTY_NAME` of os-release(5).
    package var os = ""
    package var kernel = ""
    package var architecture = ""
    package var bootID = ""
    package var uptimeSeconds = 0
    /// The `--version` output of installed programs, by program name: kubelet, containerd, k3s and others.
    package var versions: [String: String] = [:]
    /// The node's file systems, sorted by mount point.
    package var disks: [Disk] = []
    /// How far the node's clock is ahead of the local clock, in milliseconds.
    package var clockSkewMilliseconds: Int64 = 0
    /// The maximum measurement error of the node's clock skew, in milliseconds. It is half the round-trip time to the
    /// node.
    package var clockUncertaintyMilliseconds: Int64 = 0
    /// The certificates on the node, sorted by path. Includes only readable certificates, and is empty if the node has
    /// no `openssl`.
    package var certificates: [Certificate] = []
    /// True if installed updates require a reboot.
    package var rebootRequired = false
    /// Nil if they are unknown, or were not asked for.
    package var pendingUpdates: PendingPackageUpdates?
    /// The programs and cron files that patch the machine by itself, and those that reboot it. Nil if there is none.
    package var patchedBy: [String]?
    package var rebootedBy: [String]?

    /// Parses the output of ``script``. Each line has a key and its values, separated by tabs.
    package init(_ text: String, sentAt: Instant, receivedAt: Instant) {
        for line in text.split(whereSeparator: \.isNewline) {
            let parts = line.split(separator: "\t", omittingEmptySubsequences: false).map(String.init)
            guard parts.count >= 2 else { continue }
            parseLine(parts[0], Array(parts.dropFirst()), sentAt, receivedAt)
        }
        disks.sort { $0.path < $1.path }
        certificates.sort { $0.path < $1.path }
    }

    private mutating func parseLine(_ key: String, _ values: [String], _ sentAt: Instant, _ receivedAt: Instant) {
        switch key {
        case "os": os = values[0]
        case "kernel": kernel = values[0]
        case "architecture": architecture = values[0]
        case "boot": bootID = values[0]
        case "uptime": uptimeSeconds = Int(values[0].prefix { $0.isNumber }) ?? 0
        case "reboot": rebootRequired = values[0] == "yes"
        case "patches": patchedBy = (patchedBy ?? []) + [values[0]]
        case "reboots": rebootedBy = (rebootedBy ?? []) + [values[0]]
        case "version" where values.count == 2: versions[values[0]] = values[1]
        case "disk" where values.count == 3:
            guard let total = UInt64(values[0]), let free = UInt64(values[1]) else { return }
            let disk = Disk(path: values[2], totalBytes: total * 1_024, freeBytes: free * 1_024)
            if !disks.contains(disk) { disks.append(disk) }
        case "certificate" where values.count == 2:
            guard let seconds = Int64(values[0]) else { return }
            certificates.append(Certificate(path: values[1], expires: Instant(milliseconds: seconds * 1_000)))
        case "clock":
            guard let nodeSeconds = Double(values[0]) else { return }
            let roundTrip = receivedAt.milliseconds - sentAt.milliseconds
            clockUncertaintyMilliseconds = (roundTrip + 1) / 2
            clockSkewMilliseconds = Int64((nodeSeconds * 1_000).rounded()) - (sentAt.milliseconds + roundTrip / 2)
        default: return
        }
    }

    /// The script that prints the node's facts with standard tools, and omits facts that are not available. The script
    /// reads the clock first, so that the measured clock skew is as exact as possible.
    package static let script = #"""
        export LC_ALL=C PATH="${PATH:-/usr/bin:/bin}:/usr/local/sbin:/usr/local/bin:/usr/sbin:/sbin"
        tab=$(printf '\t')
        say() { printf '%s\t%s\n' "$1" "$2"; }
        now=$(date +%s.%N)
        case "$now" in *N) now=${now%.*} ;; esac
        say clock "$now"
        say os "$(. /etc/os-release 2>/dev/null && printf %s "$PRETTY_NAME")"
        say kernel "$(uname -r)"
        say architecture "$(uname -m)"
        say boot "$(cat /proc/sys/kernel/random/boot_id 2>/dev/null)"
        say uptime "$(cut -d. -f1 /proc/uptime 2>/dev/null)"
        \#(BuiltInPlaybooks.text(of: "library/reboot.sh") ?? "")
        if test -n "$(reboot_reason </dev/null)"; then say reboot yes; else say reboot no; fi
        \#(BuiltInPlaybooks.text(of: "library/self-updates.sh") ?? "")
        self_updaters </dev/null | while read -r effect program; do say "$effect" "$program"; done
        for program in kubelet kubeadm containerd k3s rke2 dockerd; do
            if command -v "$program" >/dev/null 2>&1; then
                say "version$tab$program" "$("$program" --version 2>/dev/null </dev/null | head -n 1)"
            fi
        done
        for path in / /var/lib/kubelet /var/lib/containerd /var/lib/docker /var/lib/etcd /var/lib/rancher; do
            test -d "$path" && df -P -k "$path" 2>/dev/null | awk 'NR == 2 { p = $6; for (i = 7; i <= NF; i++) p = p " " $i
                printf "disk\t%s\t%s\t%s\n", $2, $4, p }'
        done
        if command -v openssl >/dev/null 2>&1; then
            for file in /etc/kubernetes/pki/*.crt /etc/kubernetes/pki/etcd/*.crt \
                /var/lib/kubelet/pki/kubelet-client-current.pem /var/lib/rancher/*/server/tls/*.crt; do
                test -r "$file" || continue
                end=$(openssl x509 -noout -enddate -in "$file" 2>/dev/null) || continue
                seconds=$(date -u -d "${end#notAfter=}" +%s 2>/dev/null) || continue
                say certificate "$seconds$tab$file"
            done
        fi
        exit 0
        """#

    private enum CodingKeys: String, CodingKey {
        case os, kernel, architecture, bootID, uptimeSeconds, versions, disks, clockSkewMilliseconds
        case clockUncertaintyMilliseconds = "clockBlurMilliseconds"
        case certificates, rebootRequired, pendingUpdates, patchedBy, rebootedBy
    }
}

extension SSHNodeShell {
    /// Reads a node's facts as the login user, then closes the connection.
    ///
    /// - Throws: ``SSHError``, or `CancellationError`.
    package func facts(of node: NodeSSHTarget, timeout: Duration = .seconds(30)) async throws -> NodeFacts {
        // Connect before the measurement of the node's clock skew begins. Otherwise the time for the SSH login would
        // make the measurement less exact.
        _ = try await connection(to: node)
        let sentAt = time.now
        let answer = try await sendAndDisconnect(NodeFacts.script, purpose: "read facts", to: node, timeout: timeout)
        guard answer.exitCode == 0 else { throw SSHError.commandRefused(node.endpoint) }
        return NodeFacts(answer.output, sentAt: sentAt, receivedAt: time.now)
    }
}
