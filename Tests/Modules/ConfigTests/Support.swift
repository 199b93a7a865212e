import Config
import Foundation
import TestSupport

/// A folder in which programs run, as their HOME; they find those of its `bin` first. It goes with its last use.
final class ShellSandbox {
    let folder = FileManager.default.temporaryDirectory.appending(path: "playbooks-\(UUID().uuidString)").path

    /// The shells of this machine that a node may have as `sh`.
    static let shells: [[String]] = [["sh"], ["bash", "--posix"], ["busybox", "sh"]].filter { shell in
        (try? ShellSandbox().run(shell + ["-c", "exit 0"]))?.code == 0
    }

    /// - Parameter programs: shell scripts by their names.
    init(programs: [String: String] = [:]) throws {
        try FileManager.default.createDirectory(atPath: "\(folder)/bin", withIntermediateDirectories: true)
        for (name, script) in programs {
            try write("#!/bin/sh\n\(script)\n", to: "bin/\(name)")
            chmod("\(folder)/bin/\(name)", 0o755)
        }
    }

    deinit { try? FileManager.default.removeItem(atPath: folder) }

    func write(_ text: String, to name: String) throws {
        try Data(text.utf8).write(to: URL(filePath: "\(folder)/\(name)"))
    }
    func exists(_ name: String) -> Bool { FileManager.default.fileExists(atPath: "\(folder)/\(name)") }

    func text(_ name: String) throws -> String {
        String(decoding: try Data(contentsOf: URL(filePath: "\(folder)/\(name)")), as: UTF8.self)
    }

    /// Runs a program to its end; its command may begin with variables.
    @discardableResult
    func run(_ command: [String], input: String = "") throws -> (text: String, errors: String, code: Int32) {
        try write(input, to: "in")
        let arguments = ["-c", #"exec env "$@" <~/in >~/out 2>~/err"#, "sh"] + command
        let code = try ChildProcess.run(
            "/bin/sh",
            arguments,
            environment: ["HOME": folder, "PATH": "\(folder)/bin:/usr/bin:/bin"]
        )
        return (try text("out"), try text("err"), code)
    }
}

func load(_ text: String) throws -> Settings { try Settings.load(file: "e.yaml", text: text) }
