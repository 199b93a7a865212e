import Config
import Foundation
import TestSupport

/// A temporary folder that is the HOME of test programs. Its `bin` comes first in `PATH`. The folder is removed on
/// deinit.
final class ShellSandbox {
    let folder = FileManager.default.temporaryDirectory.appending(path: "playbooks-\(UUID().uuidString)").path

    /// The shells installed on this machine that a node could have as `sh`.
    static let shells: [[String]] = [["sh"], ["bash", "--posix"], ["busybox", "sh"]].filter { shell in
        (try? ShellSandbox().run(shell + ["-c", "exit 0"]))?.code == 0
    }

    /// - Parameter programs: Shell scripts to install in `bin`, by name.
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

    /// Runs a command and waits for it to exit. The command may start with `NAME=VALUE` assignments.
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
