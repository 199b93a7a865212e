/// One key under `policy` in the settings, with its flag if it has one: a row of ``table``.
///
/// The reader of the settings, its list of keys, the command line, its help and its completion are all made from the rows.
package struct PolicyOption: Sendable {
    /// The commands that take a flag.
    package enum CommandAcceptingFlag: Sendable {
        case plan
        case drain
        /// `run` and `resume`.
        case run
    }

    /// How a flag is typed.
    package enum FlagForm: Hashable, Sendable {
        /// `--name` or `--no-name`.
        case toggle
        /// With a value, which is one of `choices` if there are any.
        case value(choices: [String])
        /// With a value, and as often as one likes.
        case values
    }

    package struct Flag: Sendable {
        /// Without its dashes.
        package var name: String
        package var commands: Set<CommandAcceptingFlag>
        package var help: String
        /// What the help calls its value; nil for the flag's own name.
        package var valueName: String?

        init(_ name: String, of commands: Set<CommandAcceptingFlag>, value valueName: String? = nil, _ help: String) {
            (self.name, self.commands, self.help, self.valueName) = (name, commands, help, valueName)
        }
    }

    package let key: String
    package let flag: Flag?
    package let form: FlagForm
    /// Reads the key's value. What is wrong with it is reported at its place, and leaves the policy as it was.
    let read: @Sendable (LocatedYAML, inout PolicySettings) -> Void
    /// Takes what was typed for the flag: its values in their order, or `true` or `false` for a toggle. Throws `BadValue`.
    package let applyFlag: @Sendable (_ typed: [String], inout PolicySettings) throws -> Void
    /// The systems that can do what a policy asks by this option; nil where all can.
    package let supportedOrchestrators: @Sendable (PolicySettings) -> SupportedOrchestrators?

    /// - Parameter only: the systems that it is for, and the value that asks nothing of the others.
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
    /// Reads `policy` over the defaults, and refuses what would change nothing on the cluster's system.
    ///
    /// - Parameter others: the systems that the settings name; none for Kubernetes.
    init(_ keys: YAMLMapping, on others: Set<NonKubernetesOrchestrator>) {
        self.init()
        for option in PolicyOption.table {
            guard let node = keys[option.key] else { continue }
            option.read(node, &self)
            guard let systems = option.supportedOrchestrators(self), !systems.unsupported.isDisjoint(with: others)
            else { continue }
            node.reportProblem("has no effect here: it is for \(systems.name) only", fix: "remove it")
        }
    }
}
