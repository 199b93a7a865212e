import LibCrypto

/// What `%x` stands for (ssh_config(5), TOKENS).
struct SSHConfigTokens: Sendable, Equatable {
    /// As the user named the server.
    var originalName: String
    var host: String
    var port: Int
    var user: String
    var keyAlias: String
    var localUser: String
    var userID: UInt32
    var home: String
    var localHostName: String
    /// The last server of `ProxyJump`; empty for none.
    var jump = ""
    /// Whether the installed `ssh` has the jump host in its hash.
    var hashesJump = true

    /// What may stand in the value of an option.
    enum Scope {
        /// Files, and the commands of `Match exec`.
        case all
        /// `ProxyCommand` and `ProxyJump`.
        case proxy
        /// `User`, which is itself a part of the others.
        case user

        fileprivate var tokens: Set<Character> {
            switch self {
            case .all: ["C", "L", "d", "h", "i", "j", "k", "l", "n", "p", "r", "u"]
            case .proxy: ["h", "k", "n", "p", "r"]
            case .user: ["L", "d", "h", "i", "j", "k", "l", "n", "p", "u"]
            }
        }
    }

    /// Replaces tokens, and `${NAME}` where variables are given.
    func expand(
        in text: String,
        _ scope: Scope = .all,
        variable: ((String) -> String?)? = nil
    ) throws(SSHConfigError) -> String {
        try Self.expand(in: text, variable: variable) { token in
            scope.tokens.contains(token) ? value(of: token) : nil
        }
    }

    /// - Parameter token: what a letter stands for; nil where it may not be used.
    static func expand(
        in text: String,
        variable: ((String) -> String?)? = nil,
        token: (Character) -> String?
    ) throws(SSHConfigError) -> String {
        var (result, rest) = ("", text[...])
        while let character = rest.popFirst() {
            if character == "$", rest.first == "{", let variable {
                guard let end = rest.firstIndex(of: "}") else { throw expansionError(text, "`${` has no end") }
                let name = String(rest[..<end].dropFirst())
                guard let value = variable(name) else { throw expansionError(text, "the variable \(name) is not set") }
                result += value
                rest = rest[rest.index(after: end)...]
            } else if character == "%" {
                let letter = rest.popFirst() ?? " "
                guard let value = letter == "%" ? "%" : token(letter) else {
                    throw expansionError(text, "`%\(letter)` means nothing here: write %% for a percent sign")
                }
                result += value
            } else {
                result.append(character)
            }
        }
        return result
    }

    private static func expansionError(_ text: String, _ reason: String) -> SSHConfigError {
        SSHConfigError(location: nil, text: "`\(text)` in the ssh configuration cannot be followed: \(reason)")
    }

    private func value(of token: Character) -> String? {
        switch token {
        case "C":
            SHA1.digest(of: Array("\(localHostName)\(host)\(port)\(user)\(hashesJump ? jump : "")".utf8)).hexadecimal
        case "L": String(localHostName.prefix { $0 != "." })
        case "d": home
        case "h": host
        case "i": "\(userID)"
        case "j": jump
        case "k": keyAlias
        case "l": localHostName
        case "n": originalName
        case "p": "\(port)"
        case "r": user
        case "u": localUser
        default: nil
        }
    }
}
