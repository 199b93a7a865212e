import Config
package import NodeAPI
import SSH

/// The arguments and configuration files of the Kubernetes components on a node, as unparsed text.
package struct ComponentConfigFiles: Hashable, Sendable {
    /// Arguments of the kubelet, from its command line or from a file such as `kubeadm-flags.env`.
    package struct KubeletArguments: Hashable, Sendable {
        /// The file that contains the arguments. Nil if the arguments come from the running kubelet's command line.
        package var file: String?
        package var arguments: [String]
    }

    package struct ConfigFile: Hashable, Sendable {
        package var path: String
        /// The file's content, without lines that might contain a secret.
        package var text: String
    }

    package var kubelet: [KubeletArguments] = []
    package var files: [ConfigFile] = []
    /// The cgroup version, 1 or 2. Nil if /sys/fs/cgroup is missing or has another file system type.
    package var cgroupVersion: Int?
    /// True if the `kubelet` user's range in /etc/subuid or /etc/subgid reaches the highest ID, 4294967295. Pods' user
    /// namespaces use this range.
    package var subordinateIDsReachMax = false

    /// Parses the output of ``script``.
    init(_ text: String) {
        for line in text.split(whereSeparator: \.isNewline) {
            let parts = line.split(separator: "\t", omittingEmptySubsequences: false).map(String.init)
            guard parts.count == 3 else { continue }
            switch parts[0] {
            case "words":
                // Split at quotes too: in an environment file, one pair of quotes surrounds the whole list of
                // arguments.
                let words = parts[2].split { $0 == " " || $0 == "\"" || $0 == "'" }.map(String.init)
                kubelet.append(KubeletArguments(file: parts[1].isEmpty ? nil : parts[1], arguments: words))
            case "line":
                if files.last?.path != parts[1] { files.append(ConfigFile(path: parts[1], text: "")) }
                files[files.count - 1].text += parts[2] + "\n"
            case "cgroups": cgroupVersion = Int(parts[1])
            case "last-id": subordinateIDsReachMax = true
            default: continue
            }
        }
    }

    /// Prints the kubelet's arguments, and the configuration files of the Kubernetes components. Possible secrets are
    /// removed on the node.
    static let script = #"""
        export LC_ALL=C PATH="${PATH:-/usr/bin:/bin}:/usr/sbin:/sbin"
        tab=$(printf '\t')
        text() { cat "$1" 2>/dev/null || sudo -n cat "$1" 2>/dev/null; }
        named() { printf '%s\n' "$1" | tr ' ' '\n' | sed -n "s/.*--$2=\([^\"' ]*\).*/\1/p" | head -n 1; }
        # Leaves out a secret with all that is indented below it.
        show() {
            text "$1" | awk -v path="$1" '
                { match($0, /^[ -]*/); depth = RLENGTH }
                hidden && (depth > level || !NF) { next }
                { hidden = 0 }
                /([Ss]ecret|[Hh]eader|[Tt]oken|[Pp]assword)[A-Za-z]*:/ { hidden = 1; level = depth; next }
                { gsub(/\t/, " "); printf "line\t%s\t%s\n", path, $0 }'
        }
        running=
        for process in /proc/[0-9]*; do
            case "$(cat "$process/comm" 2>/dev/null)" in
                kubelet) running=$(tr '\0' ' ' <"$process/cmdline" 2>/dev/null) ;;
            esac
        done
        printf 'words\t\t%s\n' "$running"
        for file in /var/lib/kubelet/kubeadm-flags.env /etc/default/kubelet /etc/sysconfig/kubelet; do
            text "$file" | sed -n "s|^[A-Z_]*=\(.*\)|words$tab$file$tab\1|p"
        done
        config=$(named "$running" config)
        show "${config:-/var/lib/kubelet/config.yaml}"
        manifests=$(for file in /etc/kubernetes/manifests/*.yaml; do text "$file"; done)
        for argument in config audit-policy-file encryption-provider-config admission-control-config-file; do
            file=$(named "$manifests" "$argument")
            test -z "$file" || show "$file"
        done
        case "$(stat -f -c %T /sys/fs/cgroup 2>/dev/null)" in
            cgroup2fs) printf 'cgroups\t2\t\n' ;;
            tmpfs) printf 'cgroups\t1\t\n' ;;
        esac
        cat /etc/subuid /etc/subgid 2>/dev/null |
            awk -F: '$1 == "kubelet" && $2 + $3 >= 4294967295 { printf "last-id\t\t\n"; exit }'
        exit 0
        """#
}

extension SSHNodeShell {
    /// Reads the configuration of a node's Kubernetes components. Without sudo, it reads what the login user may read.
    ///
    /// - Throws: ``SSHError``, or `CancellationError`.
    package func componentFiles(
        of node: NodeSSHTarget,
        timeout: Duration = .seconds(30)
    ) async throws -> ComponentConfigFiles {
        let answer = try await sendAsRootIfPossible(
            ComponentConfigFiles.script,
            otherwise: .no,
            purpose: "read component files",
            to: node,
            timeout: timeout
        )
        guard answer.exitCode == 0 else { throw SSHError.commandRefused(node.endpoint) }
        return ComponentConfigFiles(answer.output)
    }
}
