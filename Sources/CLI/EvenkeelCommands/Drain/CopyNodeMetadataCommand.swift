import ArgumentParser

struct CopyNodeMetadataCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "copy-node-metadata",
        abstract: "Copy labels, taints and annotations from a node to its replacement.",
        discussion: """
            Use this command when a machine has joined to replace another, or has rejoined under the same name after \
            `drain --delete-node`. Machine-specific metadata, such as hostname and hardware labels, is not copied. \
            Zone and region are copied only if the target node has none. Plans created with `plan replace OLD --with \
            NEW` copy the metadata automatically.

              evenkeel copy-node-metadata worker-7
              evenkeel copy-node-metadata worker-21 --from worker-7 --dry-run
            """
    )

    @Argument(help: "The node to copy to.")
    var node: String

    @Option(
        help: """
            The node to copy from, which may already be deleted. Defaults to the deleted node that had the same name as \
            the target.
            """
    )
    var from: String?

    @OptionGroup var change: DryRunOptions

    @OptionGroup(title: "Cluster") var clusterOptions: ClusterOptions

    func run() async throws {
        try await CommandErrorHandler.reporting {
            try await clusterOptions.withBackend(try clusterOptions.settings()) { backend in
                let result = try await OldToNewNodeMetadataCopier(backend, dryRun: change.dryRun).copyMetadata(
                    from: from ?? node,
                    to: node
                )
                try Console.printResult(result, as: change.output, text: result.text(dryRun: change.dryRun))
            }
        }
    }
}
