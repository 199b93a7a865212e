import ArgumentParser

struct CopyNodeMetadataCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "copy-node-metadata",
        abstract: "Copies labels, taints and annotations from the node that a machine replaces.",
        discussion: """
            Use it for a machine that has joined in place of another, or again under its own name after `drain \
            --delete-node`. Facts about the machine itself, such as its host name and hardware, are not copied. Zone \
            and region are copied only to a node that has none. A run of `plan replace OLD --with NEW` does this by \
            itself.

              evenkeel copy-node-metadata worker-7
              evenkeel copy-node-metadata worker-21 --from worker-7 --dry-run
            """
    )

    @Argument(help: "The node to copy to.")
    var node: String

    @Option(help: "The node to copy from, existing or deleted; by default the deleted node of the same name.")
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
