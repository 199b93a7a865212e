import ArgumentParser
import Operations

/// The option with which a script confirms the playbook of a run that it takes over.
struct PlaybookDigestOption: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            """
            With --from-cluster: continue only if the playbook has this digest, as printed by `evenkeel plan show \
            --scripts`. Required when there is no terminal.
            """,
            valueName: "sha256"
        )
    )
    var playbookDigest: String?

    func check(fromCluster: Bool) throws {
        if playbookDigest != nil, !fromCluster { throw ValidationError("--playbook-digest: needs --from-cluster") }
    }

    func approval(with inputs: PlaybookInputCLIOptions) -> UserApprovalOfStoredPlaybook {
        UserApprovalOfStoredPlaybook(
            digest: playbookDigest,
            givenInputs: UserProvidedPlaybookInputs(pairs: inputs.inputs, file: inputs.inputFile)
        )
    }
}
