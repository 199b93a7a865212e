import Config
import Foundation
import Support

/// Parses the playbook inputs from `--input NAME=VALUE` and `--input-file FILE`.
enum PlaybookInputParser {
    static func read(_ inputs: [String]) throws -> [String: String] {
        try inputs.reduce(into: [:]) { values, input in
            guard let (name, value) = pair(input) else {
                throw UserError("invalid --input `\(input)`: use the form NAME=VALUE", isUsageError: true)
            }
            values[name] = value
        }
    }

    /// Reads a file with lines of `NAME=VALUE`; see ``DotEnvLine``.
    static func read(file: String) throws -> [String: String] {
        let text = try OwnerOnlyFileReader.text(of: file, what: "playbook's NAME=VALUE inputs")
        let lines = text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
        return try lines.enumerated().reduce(into: [:]) { values, line in
            let place = "\(file):\(line.offset + 1)"
            let parsed: DotEnvLine?
            // Do not show the line itself, because it might contain a secret.
            do { parsed = try DotEnvLine(line: line.element) } catch { throw UserError("\(place): \(error)") }
            guard let parsed else { return }
            if let earlier = values.updateValue(parsed.value, forKey: parsed.name), earlier != parsed.value {
                throw UserError(
                    """
                    \(place): \(parsed.name) is already set to a different value on an earlier line; remove one of \
                    the two lines
                    """
                )
            }
        }
    }

    private static func pair(_ text: String) -> (name: String, value: String)? {
        guard let sign = text.firstIndex(of: "="), sign != text.startIndex else { return nil }
        return (String(text[..<sign]), String(text[text.index(after: sign)...]))
    }
}

extension Playbook {
    /// Some inputs name files to upload. Resolves their relative paths against the working folder first, then against
    /// the playbook's folder.
    package func resolvingPaths(in providedInputs: [String: String], relativeTo folder: String?) -> [String: String] {
        resolvingUploadPaths(providedInputs) { path in
            let typed = "\(FileManager.default.currentDirectoryPath)/\(path)"
            guard let folder, !FileManager.default.fileExists(atPath: typed) else { return typed }
            let other = "\(folder)/\(path)"
            return FileManager.default.fileExists(atPath: other) ? other : typed
        }
    }

    /// Refuses secrets on the command line, where every user of this computer can read them.
    func refuseSecrets(in providedInputs: [String: String]) throws {
        guard let secret = secretInputs.first(where: { providedInputs[$0] != nil }) else { return }
        throw UserError(
            "--input \(secret) is a secret, and command lines are visible to all users on this host: pass the value "
                + "to `evenkeel run` with --input-file, or enter it when prompted",
            isUsageError: true
        )
    }
}
