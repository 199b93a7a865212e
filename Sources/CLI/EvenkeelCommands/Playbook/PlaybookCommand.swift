import ArgumentParser

struct PlaybookCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "playbook",
        abstract: "Lists the built-in playbooks, checks a playbook, or shows what it does on each kind of node.",
        discussion: """
              evenkeel playbook list
              evenkeel playbook check kernel.yaml
              evenkeel playbook show kubeadm-upgrade --role worker
            """,
        subcommands: [PlaybookListCommand.self, PlaybookCheckCommand.self, PlaybookShowCommand.self]
    )
}
