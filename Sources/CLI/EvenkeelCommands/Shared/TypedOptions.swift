// Options as they were typed, for another command that needs them too.

extension SiteOptions {
    var words: [String] {
        Self.pairs(
            ("--config", config),
            ("--kubeconfig", kubeconfig),
            ("--context", context),
            ("--swarm-via", swarmVia),
            ("--port", port.map(String.init)),
            ("--user", user),
            ("--identity", identity),
            ("--known-hosts", knownHosts)
        ) + (acceptNewHostKeys ? ["--accept-new-host-keys"] : []) + jumps.flatMap { ["--jump", $0] }
    }

    fileprivate static func pairs(_ options: (name: String, value: String?)...) -> [String] {
        options.flatMap { option in option.value.map { [option.name, $0] } ?? [] }
    }
}

extension SudoOptions {
    var words: [String] {
        SiteOptions.pairs(("--sudo-password-file", sudoPasswordFile)) + (askSudoPassword ? ["--ask-sudo-password"] : [])
    }
}

extension LaunchingCommand {
    var words: [String] {
        site.words + SiteOptions.pairs(("--state-dir", options.state)) + inputs.inputs.flatMap { ["--input", $0] }
            + SiteOptions.pairs(("--input-file", inputs.inputFile)) + sudo.words
    }
}

extension RuleOptions {
    var words: [String] {
        windows.flatMap { ["--window", $0] } + flags.words + (requireAll ? ["--require-all"] : [])
    }
}

extension RunOrigin {
    init(_ command: any LaunchingCommand, _ rules: RuleOptions) {
        let place = SiteOptions.pairs(("--state-dir", command.options.state))
        self.init(options: command.words, rules: rules.words, site: command.site.words + place)
    }
}
