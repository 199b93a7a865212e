/// Maps the old names of commands and options to the current ones, so that existing scripts keep working. Help and
/// completion show only the current names.
enum DeprecatedCLINames {
    private static let commands = [
        (former: ["plan", "service"], present: ["plan", "maintenance"]),
        (former: ["inherit"], present: ["copy-node-metadata"]),
    ]

    /// The renamed options, keyed by the first word of their command. The empty key applies to all commands.
    private static let options = [
        "": [
            "--way-back": "--trial", "--back": "--rollback", "--confirm": "--finish-upgrade", "--via": "--through",
            "--confirm-off": "--powered-off", "--cluster": "--snapshot", "--state": "--state-dir",
            "--metrics": "--metrics-listen",
        ],
        "rehearse": ["--nights": "--runs", "--night": "--show-run"], "watch": ["--keep": "--retention"],
        "demo": ["--keep": "--state-dir"], "snapshot": ["--output": "--file"], "init": ["--output": "--file"],
        "bundle": ["--output": "--file"],
        "order": ["--output": "--file", "--site": "--reports", "--valid": "--valid-for"],
    ]

    /// Returns the arguments with the current names. Arguments after `--` belong to another program and stay unchanged.
    static func modernized(_ arguments: [String]) -> [String] {
        var own = Array(arguments.prefix { $0 != "--" })
        let rest = arguments.dropFirst(own.count)
        if let row = commands.first(where: { own.starts(with: $0.former) }) {
            own.replaceSubrange(..<row.former.count, with: row.present)
        }
        let names = options["", default: [:]].merging(options[own.first ?? "", default: [:]]) { $1 }
        return own.map { word in
            let name = word.prefix { $0 != "=" }
            return (names[String(name)] ?? String(name)) + word.dropFirst(name.count)
        } + rest
    }
}
