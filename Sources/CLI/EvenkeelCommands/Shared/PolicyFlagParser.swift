import ArgumentParser
import Config
import Support

/// The policy flags that one command accepts. Each flag overrides a key under `policy` in the settings.
protocol PolicyFlagsAcceptedByCommand: Sendable {
    static var commands: PolicySettingDefinition.SubcommandWithThisFlag { get }
}

enum PlanCommandPolicyFlags: PolicyFlagsAcceptedByCommand {
    static let commands = PolicySettingDefinition.SubcommandWithThisFlag.plan
}
enum DrainCommandPolicyFlags: PolicyFlagsAcceptedByCommand {
    static let commands = PolicySettingDefinition.SubcommandWithThisFlag.drain
}
enum RunCommandPolicyFlags: PolicyFlagsAcceptedByCommand {
    static let commands = PolicySettingDefinition.SubcommandWithThisFlag.run
}

/// Parses the flags in `PolicySettingDefinition.table`, which override the policy settings.
///
/// ArgumentParser finds flags by reflection, which cannot see a table. So this type implements `Mirror` and `Decodable`
/// itself.
struct PolicyFlagParser<Scope: PolicyFlagsAcceptedByCommand>: ParsableArguments, CustomReflectable {
    private struct FlagNameCodingKey: CodingKey {
        var stringValue: String
        var intValue: Int? { nil }

        init(stringValue: String) { self.stringValue = stringValue }
        init?(intValue: Int) { nil }
    }

    private typealias Row = (option: PolicySettingDefinition, flag: PolicySettingDefinition.Flag)

    private static var rows: [Row] {
        PolicySettingDefinition.table.compactMap { option in
            option.flag.flatMap { $0.commands.contains(Scope.commands) ? (option, $0) : nil }
        }
    }

    private var providedFlags: [(row: Row, typed: [String])] = []

    init() {}

    init(from decoder: any Decoder) throws {
        let values = try decoder.container(keyedBy: FlagNameCodingKey.self)
        for row in Self.rows {
            let key = FlagNameCodingKey(stringValue: row.option.key)
            let typed =
                switch row.option.form {
                case .toggle: try values.decode(Flag<Bool?>.self, forKey: key).wrappedValue.map { ["\($0)"] } ?? []
                case .value: try values.decode(Option<String?>.self, forKey: key).wrappedValue.map { [$0] } ?? []
                case .values: try values.decode(Option<[String]>.self, forKey: key).wrappedValue
                }
            if !typed.isEmpty { providedFlags.append((row, typed)) }
        }
    }

    var customMirror: Mirror {
        Mirror(self, children: Self.rows.map { (label: $0.option.key, value: Self.declaration(of: $0)) })
    }

    private static func declaration(of row: Row) -> Any {
        let name = NameSpecification.customLong(row.flag.name)
        var help = ArgumentHelp(row.flag.help, valueName: row.flag.valueName)
        // Validate the flag's value during parsing. ArgumentParser then reports a bad value in the same way as for any
        // other option.
        let checked: @Sendable (String) throws -> String = { text in
            var policy = PolicySettings()
            try row.option.applyFlag([text], &policy)
            return text
        }
        switch row.option.form {
        case .toggle: return Flag<Bool?>(name: name, inversion: .prefixedNo, help: help)
        case .values: return Option<[String]>(wrappedValue: [], name: name, help: help, transform: checked)
        case .value(let choices):
            if !choices.isEmpty { help.abstract += " (values: \(choices.joined(separator: ", ")))" }
            let completion: CompletionKind? = choices.isEmpty ? nil : .list(choices)
            return Option<String?>(name: name, help: help, completion: completion, transform: checked)
        }
    }

    /// Returns the policy settings, overridden by the flags.
    func policy(over settings: PolicySettings) throws -> PolicySettings {
        try providedFlags.reduce(into: settings) { try $1.row.option.applyFlag($1.typed, &$0) }
    }

    /// The flags as the user typed them, to pass on to another command.
    var arguments: [String] {
        providedFlags.flatMap { row, typed in
            if row.option.form == .toggle { return [(typed == ["true"] ? "--" : "--no-") + row.flag.name] }
            return typed.flatMap { ["--\(row.flag.name)", $0] }
        }
    }

    /// The given flags that only some orchestrators support.
    var systemOptions: [OrchestratorSpecificOption] {
        let policy = tryOrLog { try self.policy(over: PolicySettings()) } ?? PolicySettings()
        return providedFlags.compactMap { row, _ in
            row.option.supportedOrchestrators(policy).map {
                OrchestratorSpecificOption(name: "--\(row.flag.name)", systems: $0)
            }
        }
    }
}
