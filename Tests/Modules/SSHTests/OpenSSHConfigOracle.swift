// Resolves configurations with the real `ssh`, as a reference for tests.
import Foundation

@testable import SSH

/// An ssh configuration, and the host to resolve in it.
struct SSHConfigCase: Decodable {
    var name: String
    var config: String
    var host: String
}

/// Runs `ssh -G` on many configurations from one shell script, because starting a process for each is slow.
enum OpenSSHConfigOracle {
    /// The settings of a host that both `ssh -G` and Evenkeel can report.
    struct ResolvedSettings: Equatable {
        var host = ""
        var port = ""
        var user = ""
        var identityFiles: [String] = []
        var certificateFiles: [String] = []
        var knownHostsFiles: [String] = []
        var hostKeyAlias: String?
        var jumps: [SSHJumpHost] = []
        var command: String?
    }

    private static let included = [
        "inc1": "User included\nPort 2299\n",
        "inc2": "Host *\n User inner\nHost zz\n",
    ]

    /// - Returns: The file and the resolved settings of each case. The settings are nil if `ssh` rejects the file.
    static func ask(
        _ cases: [SSHConfigCase],
        in folder: String
    ) async throws -> [(file: String, answer: ResolvedSettings?)] {
        func write(_ text: String, _ name: String) throws {
            try Data(text.utf8).write(to: URL(filePath: "\(folder)/\(name)"))
        }
        for (name, text) in included { try write(text, name) }
        for (index, item) in cases.enumerated() {
            // Makes the includes absolute, because `ssh` would search for them in the user's own folder.
            try write(item.config.replacing("Include inc", with: "Include \(folder)/inc"), "\(index).conf")
            try write(item.host, "\(index).host")
        }
        try await runProgram("sh", "-c", script, folder, "\(cases.count)")
        return try cases.indices.map { index in
            func read(_ kind: String) throws -> String {
                try String(contentsOfFile: "\(folder)/\(index).\(kind)", encoding: .utf8)
            }
            let answer = try read("code") == "0\n" ? answer(read("out"), read("keys"), read("certs")) : nil
            return ("\(folder)/\(index).conf", answer)
        }
    }

    /// `ssh -G` expands tokens in known-hosts paths, but not in key and certificate paths. So the script passes those
    /// paths as `UserKnownHostsFile`.
    private static let script = #"""
        cd "$0" || exit 1
        index=0
        while [ $index -lt $1 ]; do
            host=$(cat $index.host)
            ssh -G -F $index.conf "$host" >$index.out 2>$index.errors </dev/null
            echo $? >$index.code
            for kind in identityfile:keys certificatefile:certs; do
                names=$(sed -n "s/^${kind%:*} //p" $index.out | grep -v '^none$' | sed "s/[\\ '\"]/\\\\&/g" | tr '\n' ' ')
                : >$index.${kind#*:}
                [ -z "$names" ] || ssh -G -F $index.conf -o "UserKnownHostsFile $names" "$host" 2>/dev/null </dev/null |
                    sed -n 's/^userknownhostsfile //p' >$index.${kind#*:}
            done
            index=$((index + 1))
        done
        """#

    private static func answer(_ output: String, _ keys: String, _ certificates: String) -> ResolvedSettings {
        var values: [String: String] = [:]
        for line in output.split(separator: "\n") {
            let parts = line.split(separator: " ", maxSplits: 1, omittingEmptySubsequences: false)
            values[String(parts[0])] = parts.count > 1 ? String(parts[1]) : ""
        }
        func list(_ text: String?) -> [String] {
            (text ?? "").split(whereSeparator: \.isWhitespace).map(String.init).filter { $0 != "none" }
        }
        var answer = ResolvedSettings(
            host: values["hostname"] ?? "",
            port: values["port"] ?? "",
            user: values["user"] ?? ""
        )
        answer.identityFiles = list(keys)
        answer.certificateFiles = list(certificates)
        answer.knownHostsFiles = list(values["userknownhostsfile"]) + list(values["globalknownhostsfile"])
        answer.hostKeyAlias = values["hostkeyalias"]
        answer.jumps = values["proxyjump"].flatMap { SSHJumpHost.parseList($0) } ?? []
        answer.command = values["proxycommand"]
        return answer
    }
}

extension OpenSSHConfigOracle.ResolvedSettings {
    init(_ found: ResolvedSSHHost) {
        (host, port, user, hostKeyAlias) = (found.host, "\(found.port)", found.user, found.hostKeyAlias)
        // Splits paths at blanks, because the output of `ssh -G` is split in the same way.
        func parts(_ paths: [String]) -> [String] {
            paths.flatMap { $0.split(whereSeparator: \.isWhitespace).map(String.init) }
        }
        identityFiles = parts(found.identityFiles)
        certificateFiles = parts(found.certificateFiles)
        knownHostsFiles = parts(found.knownHostsFiles)
        switch found.proxy {
        case .direct: break
        case .jumps(let list): jumps = SSHJumpHost.parseList(list) ?? []
        case .command(let text): command = text
        }
    }
}
