import ArgumentParser
import Operations
import Support

/// Command-line options that supply the sudo password for the nodes.
struct SudoOptions: ParsableArguments {
    @Flag(help: "Prompt for the sudo password on the terminal, without echo.")
    var askSudoPassword = false

    @Option(
        help: "A file with the sudo password on its first line. Must be owned by you, with mode 600.",
        completion: .file()
    )
    var sudoPasswordFile: String?

    func validate() throws {
        if askSudoPassword, sudoPasswordFile != nil {
            throw ValidationError(
                "--ask-sudo-password and --sudo-password-file cannot be used together"
            )
        }
    }

    /// Returns the sudo password, from a prompt or from a file. Nil if no password is configured.
    ///
    /// - Parameter file: the password file from the settings, used if no option is given.
    func password(orFrom file: String?) throws -> String? {
        if askSudoPassword {
            guard SecretPrompt.canAsk else {
                throw CommandError(
                    "--ask-sudo-password requires a terminal: use --sudo-password-file",
                    code: .usage
                )
            }
            return try SecretPrompt.ask("sudo password")
        }
        guard let file = sudoPasswordFile ?? file else { return nil }
        let line = try OwnerOnlyFileReader.text(of: file, what: "password").split(
            omittingEmptySubsequences: false,
            whereSeparator: \.isNewline
        ).first
        guard let line, !line.isEmpty else {
            throw UserError("the first line of \(file) is empty: put the password on that line")
        }
        return String(line)
    }

    /// Returns the sudo password for a command that can do most of its work without one. An unreadable file of the
    /// settings only gets a warning.
    func optionalPassword(orFrom file: String?) throws -> String? {
        do { return try password(orFrom: file) } catch  where !askSudoPassword && sudoPasswordFile == nil {
            Console.printNote("evenkeel: warning: trying sudo without a password (\(error))")
            return nil
        }
    }
}
