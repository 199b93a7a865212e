import ClusterModel
import Foundation
import Support

/// Reads a file with one host name or address on each line. A `#` begins a comment.
package enum NodeInventoryFile {
    /// The maximum size of the file. It is enough for about 50,000 hosts.
    private static let maxBytes = 1 << 20

    /// Reads the host names and addresses from the file.
    ///
    /// - Parameter path: the path of the file, or `-` for standard input.
    /// - Throws: `UserError` for a line that is not a host name or address.
    package static func read(_ path: String) throws -> [String] {
        guard let data = try UserSpecifiedFileReader.contents(of: path, takesInput: true, limit: maxBytes) else {
            throw UserError("cannot read \(path): pass a file with one address per line")
        }
        var seen: Set<String> = []
        let lines = try TextFileDecoder.decode(data, of: path)
            .split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
        var names: [String] = []
        for (index, line) in lines.enumerated() {
            let name = line.prefix { $0 != "#" }.trimmingCharacters(in: .whitespaces)
            if name.isEmpty { continue }
            if name.contains(where: { "[],;=".contains($0) }) || name.hasSuffix(":") {
                throw UserError(
                    "\(path):\(index + 1): `\(name)` is not a host name or address. If this is an Ansible inventory, "
                        + "convert it with `ansible all -i \(ShellQuoting.quoted(path)) --list-hosts | tail -n +2 > "
                        + "hosts`, or import the addresses and users of cluster nodes with `evenkeel init --inventory "
                        + "\(ShellQuoting.quoted(path))`"
                )
            }
            let hasPort = name.count { $0 == ":" } == 1
            if hasPort || name.contains(where: { $0.isWhitespace || $0 == "@" || $0 == "/" || $0 == "\0" }) {
                throw UserError(
                    "\(path):\(index + 1): `\(name)` is not a host name or address; list one host per line, and set "
                        + "the user and port with command-line options or in your SSH config"
                )
            }
            if seen.insert(name).inserted { names.append(name) }
        }
        return names
    }
}
