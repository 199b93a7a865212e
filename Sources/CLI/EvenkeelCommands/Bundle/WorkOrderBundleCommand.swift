import ArgumentParser
import ClusterModel
import Operations
import Orders

struct WorkOrderBundleCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "bundle",
        abstract: "Pack a signed order and its files into a single archive.",
        discussion: """
            A bundle contains a new agent binary, or the files that the playbook needs, such as packages and images. \
            The site's agent checks each file against the digest in the signed order, then uploads the playbook's \
            files to all nodes before the first drain.

              evenkeel bundle 42.order --file 42.bundle

            A bundle is a tar archive; `tar --list --file 42.bundle` lists its contents.
            """
    )

    @Argument(help: "The signed order.", completion: .file())
    var file: String

    @Option(name: [.customLong("file"), .customShort("o")], help: "The file to write. Must end in .bundle.")
    var output: String

    func run() async throws {
        try await CommandErrorHandler.reporting {
            guard output.hasSuffix(".bundle") else {
                throw CommandError(
                    "--file \u{201C}\(output)\u{201D} must end in .bundle; otherwise the agent ignores the file",
                    code: .usage
                )
            }
            let source = try WorkOrderFile(file)
            let order = source.order
            try source.requireSignature()
            let files = order.allFiles
            if files.isEmpty {
                Console.printNote(
                    """
                    evenkeel: \(file) has no attached files, so a bundle is optional; you can transfer the order on \
                    its own
                    """
                )
            }
            let bytes = files.reduce(0) { $0 + $1.bytes }
            if bytes > 100 << 20 { Console.printNote("evenkeel: writing \(ByteCount.text(UInt64(bytes)))") }
            try WorkOrderBundle(path: output).write(source.text.fileContents, try order.localFiles())
            Console.printResult("wrote \(output) (order \(order.serial) with \(files.count.counted("file")))")
        }
    }
}
