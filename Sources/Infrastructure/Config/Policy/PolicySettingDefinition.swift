/// One key under `policy` in the settings, and its command-line flag if it has one.
///
/// The settings parser, the command line, the help and the shell completion are all generated from ``table``.
package struct PolicySettingDefinition: Sendable {
    /// An Evenkeel subcommand that accepts the flag of a policy option.
    package enum SubcommandWithThisFlag: Sendable {
        case plan
        case drain
        /// The subcommands `evenkeel run` and `evenkeel resume`.
        case run
    }

    /// The syntax of a flag on the command line.
    package enum FlagSyntax: Hashable, Sendable {
        /// `--name` or `--no-name`.
        case toggle
        /// The flag takes one value. If `choices` is not empty, the value must be in it.
        case value(choices: [String])
        /// The flag takes a value, and can be repeated.
        case values
    }

    package struct Flag: Sendable {
        /// The flag's name, without the leading dashes.
        package var name: String
        package var commands: Set<SubcommandWithThisFlag>
        package var help: String
        /// The placeholder for the value in the help. If nil, the flag's name is used.
        package var valueName: String?

        init(_ name: String, of commands: Set<SubcommandWithThisFlag>, value valueName: String? = nil, _ help: String) {
            (self.name, self.commands, self.help, self.valueName) = (name, commands, help, valueName)
        }
    }

    package let key: String
    package let flag: Flag?
    package let form: FlagSyntax
    /// Reads the option's value from the YAML settings, and stores it in the policy. An invalid value is reported with
    /// its line and column, and the policy stays unchanged.
    let read: @Sendable (YAMLValueWithLocation, inout PolicySettings) -> Void
    /// Applies the values from the command line to the policy, in order. For an on/off flag, the value is `true` or
    /// `false`. Throws `InvalidOptionValueError`.
    package let applyFlag: @Sendable (_ typed: [String], inout PolicySettings) throws -> Void
    /// Returns the orchestrators, such as Kubernetes, that support this option's value in the policy. Nil if all do.
    package let supportedOrchestrators: @Sendable (PolicySettings) -> SupportedOrchestrators?

    /// Creates an option that reads the YAML key `key` into `property`.
    ///
    /// - Parameter only: Set this if only some orchestrators (`systems`) support the option. The other orchestrators
    ///   accept only the value `unless`, which means "off".
    init<Value: Equatable & Sendable>(
        _ key: String,
        _ property: any WritableKeyPath<PolicySettings, Value> & Sendable,
        _ type: PolicyValueParser<Value>,
        only: (systems: SupportedOrchestrators, unless: Value)? = nil,
        _ flag: Flag? = nil
    ) {
        (self.key, self.flag, form) = (key, flag, type.form)
        read = { node, policy in
            if let value = type.read(node) { policy[keyPath: property] = value }
        }
        applyFlag = { typed, policy in
            if let value = try type.parse(typed, policy[keyPath: property]) { policy[keyPath: property] = value }
        }
        supportedOrchestrators = { policy in only.flatMap { policy[keyPath: property] == $0.unless ? nil : $0.systems }
        }
    }
}

extension PolicySettings {
    /// Reads the `policy` section, and rejects options that have no effect on the cluster's orchestrator. An empty set
    /// of orchestrators means Kubernetes.
    init(_ keys: YAMLMapping, orchestrators others: Set<NonKubernetesOrchestrator>) {
        self.init()
        for option in PolicySettingDefinition.table {
            guard let node = keys[option.key] else { continue }
            option.read(node, &self)
            guard let systems = option.supportedOrchestrators(self), !systems.unsupported.isDisjoint(with: others)
            else { continue }
            node.reportProblem("this setting applies only to \(systems.name)", fix: "remove it")
        }
    }
}
