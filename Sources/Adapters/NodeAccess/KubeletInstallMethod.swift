package import NodeAPI

/// How the kubelet's program came to a machine.
package enum KubeletInstallMethod: Hashable, Sendable {
    case systemPackage, plainFile

    /// Prints `package` if a system package owns the kubelet binary, and otherwise `file`. Prints nothing if the
    /// kubelet's systemd unit is missing, or starts a wrapper.
    static let script = #"""
        program=$(systemctl show --property ExecStart kubelet | sed -n 's/.*path=\([^ ;]*\/kubelet\) .*/\1/p')
        [ -e "$program" ] || exit 0
        for file in "$program" "$(readlink -f "$program")"; do
          if { dpkg-query --search "$file" || rpm --query --file "$file"; } >/dev/null 2>&1; then
            echo package
            exit 0
          fi
        done
        echo file

        """#

    /// Parses the output of ``script``.
    init?(output: String) {
        switch output.split(whereSeparator: \.isNewline).last {
        case "package": self = .systemPackage
        case "file": self = .plainFile
        default: return nil
        }
    }
}

extension SSHNodeShell {
    /// Finds out whether the node's kubelet was installed from a package. Nil if that cannot be determined.
    package func kubeletOrigin(on node: NodeSSHTarget) async throws -> KubeletInstallMethod? {
        let answer = try await sendAndDisconnect(
            KubeletInstallMethod.script,
            purpose: "find the kubelet's package",
            to: node,
            timeout: Self.shortCommandTimeout
        )
        return KubeletInstallMethod(output: answer.output)
    }
}
