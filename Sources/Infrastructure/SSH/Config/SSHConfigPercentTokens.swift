import LibCrypto

/// The values of tokens such as `%h` and `%p` (ssh_config(5), TOKENS).
struct SSHConfigPercentTokens: Sendable, Equatable {
    /// The server's name as the user wrote it (`%n`).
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
    var lastJumpHost = ""
    /// True if the installed `ssh` includes the jump host in its connection hash (`%C`).
    var includesJumpHostInHash = true

    /// Which tokens, such as `%h`, are allowed in the value of an SSH option.
    enum AllowedTokens {
        /// All tokens are allowed. Used for file paths and for the commands of `Match exec`.
        case all
        /// The tokens that `ProxyCommand` and `ProxyJump` allow.
        case proxy
        /// The tokens that the `User` option allows. `%r` and `%C` are excluded, because their values depend on the
        /// user name.
        case user

        fileprivate var tokens: Set<Character> {
            switch self {
            case .all: ["C", "L", "d", "h", "i", "j", "k", "l", "n", "p", "r", "u"]
            case .proxy: ["h", "k", "n", "p", "r"]
            case .user: ["L", "d", "h", "i", "j", "k", "l", "n", "p", "u"]
            }
        }
    }

    /// Expands tokens such as `%h` in `text`. Also expands `${NAME}` if `variable` is given.
    func expand(
        in text: String,
        _ scope: AllowedTokens = .all,
        variable: ((String) -> String?)? = nil
    ) throws(SSHConfigError) -> String {
        try Self.expand(in: text, variable: variable) { token in
            scope.tokens.contains(token) ? value(of: token) : nil
        }
    }

    /// Expands the tokens, such as `%h`, in `text`.
    ///
    /// - Parameter token: returns the value for a token's letter, or nil if that token is not allowed.
    static func expand(
        in text: String,
        variable: ((String) -> String?)? = nil,
        token: (Character) -> String?
    ) throws(SSHConfigError) -> String {
        var (result, rest) = ("", text[...])
        while let character = rest.popFirst() {
            if character == "$", rest.first == "{", let variable {
                guard let end = rest.firstIndex(of: "}") else { throw expansionError(text, "unterminated `${`") }
                let name = String(rest[..<end].dropFirst())
                guard let value = variable(name) else { throw expansionError(text, "the variable \(name) is not set") }
                result += value
                rest = rest[rest.index(after: end)...]
            } else if character == "%" {
                let letter = rest.popFirst() ?? " "
                guard let value = letter == "%" ? "%" : token(letter) else {
                    throw expansionError(text, "unknown token `%\(letter)` (use %% for a literal percent sign)")
                }
                result += value
            } else {
                result.append(character)
            }
        }
        return result
    }

    private static func expansionError(_ text: String, _ reason: String) -> SSHConfigError {
        SSHConfigError(location: nil, text: "cannot expand `\(text)` in the ssh config: \(reason)")
    }

    private func value(of token: Character) -> String? {
        switch token {
        case "C":
            SHA1.digest(
                of: Array("\(localHostName)\(host)\(port)\(user)\(includesJumpHostInHash ? lastJumpHost : "")".utf8)
            ).hexadecimal
        case "L": String(localHostName.prefix { $0 != "." })
        case "d": home
        case "h": host
        case "i": "\(userID)"
        case "j": lastJumpHost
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
