import Config
import Foundation
import NodeAPI
import SSH
import Subprocess
import Support

/// The problems and warnings found in a playbook file, without contacting any node.
package struct PlaybookLintResult: Encodable, Sendable {
    package struct Problem: Encodable, Sendable {
        /// The included file that has the problem. Nil for the playbook itself.
        var file: String?
        var line: Int
        var column: Int
        var path: String
        var message: String
        var fix: String?
    }

    var file: String
    var name: String?
    package private(set) var problems: [Problem] = []
    /// Probable mistakes. The playbook can still be used.
    package private(set) var warnings: [Problem] = []

    /// Checks a playbook, its scripts and the files that it uploads. Runs no script.
    ///
    /// - Parameter file: a path, or the name of a built-in playbook.
    package static func lint(_ file: String) async throws -> PlaybookLintResult {
        let builtIn = PlaybookFile.builtInText(file, named: file)
        guard let data = try builtIn.map({ Data($0.utf8) }) ?? UserSpecifiedFileReader.contents(of: file) else {
            let problem = Problem(line: 0, column: 0, path: "", message: "playbook not found")
            return PlaybookLintResult(file: file, problems: [problem])
        }
        guard let text = TextFileDecoder.decode(data) else {
            let line = TextFileDecoder.firstInvalidLine(of: data)
            let problem = Problem(
                line: line,
                column: 1,
                path: "",
                message: "not valid UTF-8",
                fix: "save it as UTF-8"
            )
            return PlaybookLintResult(file: file, problems: [problem])
        }
        do {
            let playbook = try PlaybookFile(file).playbook
            var check = PlaybookLintResult(file: file, name: playbook.name)
            let locations = PlaybookValueLocations(in: text)
            try await check.checkScripts(of: playbook, at: locations)
            let folder = URL(fileURLWithPath: file).deletingLastPathComponent().path
            for step in playbook.distinctSteps { check.problems += try await fileProblems(step, at: locations, folder) }
            return check
        } catch let problems as YAMLValidationError {
            let found = problems.diagnostics.map {
                let included = $0.file == file ? nil : $0.file
                return Problem(
                    file: included,
                    line: $0.line,
                    column: $0.column,
                    path: $0.path,
                    message: $0.message,
                    fix: $0.fix
                )
            }
            return PlaybookLintResult(file: file, problems: found)
        }
    }

    private mutating func checkScripts(of playbook: Playbook, at locations: PlaybookValueLocations) async throws {
        var scripts = playbook.needed.all.map { (title: "needed", key: "needed", text: $0) }
        if let script = playbook.inPlace { scripts.append(("inPlace", "inPlace", script)) }
        if let script = playbook.installAhead { scripts.append(("installAhead", "installAhead", script)) }
        for step in playbook.distinctSteps {
            scripts += step.scripts.map {
                ("step \u{201C}\(step.name)\u{201D}, \($0.kind.rawValue)", $0.kind.rawValue, $0.text)
            }
        }
        let finder = ShellScriptLinter(of: playbook)
        for script in scripts {
            let (line, column) = locations.of(script.text, under: script.key)
            if let error = try await Self.syntaxError(in: script.text) {
                let message = "\(script.title): \(error)"
                problems.append(
                    Problem(line: line, column: column, path: "", message: message, fix: "fix the script")
                )
            }
            warnings += finder.warnings(in: script.text).map {
                Problem(
                    line: line,
                    column: column,
                    path: "",
                    message: "\(script.title), line \($0.line): \($0.message)",
                    fix: $0.fix
                )
            }
        }
        for functions in playbook.functions {
            guard let error = try await Self.syntaxError(in: functions.text) else { continue }
            problems.append(
                Problem(file: functions.file, line: 0, column: 0, path: "", message: error, fix: "fix the file")
            )
        }
    }

    /// Checks a script's syntax with `sh -n` or `bash -n`, without running it. Scripts for other interpreters are not
    /// checked.
    private static func syntaxError(in script: String) async throws -> String? {
        let interpreter = ScriptInterpreter(of: script)
        let hasBash = FileManager.default.isExecutableFile(atPath: "/bin/bash")
        guard interpreter.isPOSIXShell || interpreter.name == "bash" && hasBash else { return nil }
        let result = try await Subprocess.run(
            .name(interpreter.isPOSIXShell ? "sh" : "bash"),
            arguments: ["-n"],
            input: .string(script),
            output: .discarded,
            error: .string(limit: 4_096)
        )
        if result.terminationStatus.isSuccess { return nil }
        return result.standardError.split(whereSeparator: \.isNewline).first.map(String.init) ?? "cannot be read"
    }

    private static func fileProblems(
        _ step: PlaybookStep,
        at locations: PlaybookValueLocations,
        _ folder: String
    ) async throws -> [Problem] {
        var problems: [Problem] = []
        for upload in step.uploads where upload.file.variableNames?.isEmpty == true {
            let path = upload.file.text.hasPrefix("/") ? upload.file.text : "\(folder)/\(upload.file.text)"
            var message: String?
            do {
                if upload.isFolder {
                    _ = try UploadDirectoryScanner.files(in: path)
                    continue
                }
                let file = try await LocalFileToUpload.open(path)
                if let expected = upload.sha256, expected != file.sha256 {
                    message = "checksum mismatch for \(path) (SHA-256 is \(file.sha256), expected \(expected))"
                }
            } catch let error where error is SSHError || error is UserError { message = "\(error)" }
            guard let message else { continue }
            let key = upload.isFolder ? "folder" : "file"
            let (line, column) = locations.of(upload.file.text, under: key)
            let stepMessage = "step \u{201C}\(step.name)\u{201D}: \(message)"
            problems.append(Problem(line: line, column: column, path: "", message: stepMessage))
        }
        return problems
    }

    /// The report for the terminal: one line for each problem and warning, and a summary line if there are no problems.
    package var text: String {
        func line(_ problem: Problem, label: String) -> String {
            let position = problem.line > 0 ? ":\(problem.line):\(problem.column)" : ""
            let path = problem.path.isEmpty ? "" : "\(problem.path): "
            let fix = problem.fix.map { " (\($0))" } ?? ""
            return "\(problem.file ?? file)\(position): \(label)\(path)\(problem.message)\(fix)"
        }
        let lines = problems.map { line($0, label: "") } + warnings.map { line($0, label: "warning: ") }
        let verdict = warnings.isEmpty ? "good" : "valid, with warnings"
        return (lines + (problems.isEmpty ? ["\(file): \(verdict)"] : [])).joined(separator: "\n")
    }
}
