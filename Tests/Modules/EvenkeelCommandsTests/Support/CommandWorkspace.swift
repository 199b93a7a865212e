import Foundation
import Simulation
import Testing

/// A folder in which a test runs commands. A `line` is the text after `evenkeel`, with shell quoting.
protocol CommandWorkspace: Sendable {
    var scratch: ScratchFolder { get }
    var tool: EvenkeelProcess { get }
}

extension CommandWorkspace {
    var tool: EvenkeelProcess { EvenkeelProcess(folder: scratch.folder) }

    /// Runs a command and expects this exit code. Nil accepts any exit code.
    @discardableResult
    func run(
        _ line: String,
        exits code: Int32? = 0,
        input: String = "",
        sourceLocation: SourceLocation = #_sourceLocation
    ) async throws -> EvenkeelProcess.CommandOutput {
        let result = try await tool.run(line.unwrapped, input: input)
        return code.map { result.ends(.exited($0), sourceLocation: sourceLocation) } ?? result
    }

    /// Runs a command and passes each progress line to `each` as it arrives.
    @discardableResult
    func follow(
        _ line: String,
        exits code: Int32 = 0,
        sourceLocation: SourceLocation = #_sourceLocation,
        each: (String) async throws -> Void
    ) async throws -> EvenkeelProcess.CommandOutput {
        let result = try await tool.run(line.unwrapped) { progress in
            try await each(progress)
            return false
        }
        return result.ends(.exited(code), sourceLocation: sourceLocation)
    }

    /// Runs a command, and calls `act` once, at the first progress line that contains this text.
    @discardableResult
    func intervene(
        with line: String,
        at text: String,
        exits code: Int32 = 0,
        sourceLocation: SourceLocation = #_sourceLocation,
        act: (String) async throws -> Void
    ) async throws -> EvenkeelProcess.CommandOutput {
        var hasActed = false
        let result = try await follow(line, exits: code, sourceLocation: sourceLocation) { progress in
            guard !hasActed, progress.contains(text) else { return }
            hasActed = true
            try await act(progress)
        }
        return result.says(text, sourceLocation: sourceLocation)
    }

    /// Runs a command, and sends SIGKILL after the n-th progress line that contains this text.
    @discardableResult
    func kill(
        _ line: String,
        at text: String,
        count: Int = 1,
        sourceLocation: SourceLocation = #_sourceLocation
    ) async throws -> EvenkeelProcess.CommandOutput {
        var seen = 0
        let result = try await tool.run(line.unwrapped) { progress in
            if progress.contains(text) { seen += 1 }
            return seen == count
        }
        return result.ends(.signaled(9), sourceLocation: sourceLocation)
    }

    /// Runs a shell script that must succeed. `$0` is the built program.
    @discardableResult
    func shell(
        _ script: String,
        sourceLocation: SourceLocation = #_sourceLocation
    ) async throws -> EvenkeelProcess.CommandOutput {
        let result = try await tool.shell(script)
        try #require(result.status == .exited(0), result.transcript, sourceLocation: sourceLocation)
        return result
    }

    /// Writes what `evenkeel plan` prints as JSON to `plan.json`.
    func savePlan(_ line: String, sourceLocation: SourceLocation = #_sourceLocation) async throws {
        let result = try await run("plan \(line) --output json", exits: nil)
        try #require(result.status == .exited(0), result.transcript, sourceLocation: sourceLocation)
        try scratch.write(result.output, to: "plan.json")
    }

    /// Appends lines to the settings file.
    func configure(_ lines: String) throws {
        try scratch.write(((try? scratch.text("evenkeel.yaml")) ?? "") + lines + "\n", to: "evenkeel.yaml")
    }
}

/// Chainable expectations. `says` checks standard error, and `prints` checks standard output.
extension EvenkeelProcess.CommandOutput {
    var transcript: Comment { "\(command): \(status)\n\(output)\(errors)" }

    var json: FakeAPIJSONValue { get throws { try FakeAPIJSONValue(parsing: output) } }

    @discardableResult
    func ends(_ end: EvenkeelProcess.ProcessExitStatus, sourceLocation: SourceLocation = #_sourceLocation) -> Self {
        #expect(status == end, transcript, sourceLocation: sourceLocation)
        return self
    }

    @discardableResult
    func says(_ clues: String..., sourceLocation: SourceLocation = #_sourceLocation) -> Self {
        for clue in clues { #expect(errors.contains(clue), transcript, sourceLocation: sourceLocation) }
        return self
    }

    /// Expects exactly one line on standard error, which contains all of these texts.
    @discardableResult
    func complains(_ clues: String..., sourceLocation: SourceLocation = #_sourceLocation) -> Self {
        #expect(errorLines.count == 1 && errors.hasPrefix("evenkeel: "), transcript, sourceLocation: sourceLocation)
        for clue in clues { says(clue, sourceLocation: sourceLocation) }
        return self
    }

    @discardableResult
    func prints(_ clues: String..., sourceLocation: SourceLocation = #_sourceLocation) -> Self {
        for clue in clues { #expect(output.contains(clue), transcript, sourceLocation: sourceLocation) }
        return self
    }

    @discardableResult
    func prints(exactly text: String, sourceLocation: SourceLocation = #_sourceLocation) -> Self {
        #expect(output == text, transcript, sourceLocation: sourceLocation)
        return self
    }

    /// Expects that none of these texts is in standard output or standard error.
    @discardableResult
    func omits(_ texts: String..., sourceLocation: SourceLocation = #_sourceLocation) -> Self {
        for text in texts { #expect(!(output + errors).contains(text), transcript, sourceLocation: sourceLocation) }
        return self
    }
}

extension String {
    var unwrapped: [String] { CommandLineText(place: "", text: self).words }
}

extension FakeAPIJSONValue {
    /// Returns the value at a path such as `nodes.phase`, or null. For an array, the path is applied to each element.
    func at(_ path: String) -> FakeAPIJSONValue { path.split(separator: ".").reduce(self) { $0.pick(String($1)) } }

    private func pick(_ key: String) -> FakeAPIJSONValue {
        array.map { .array($0.map { $0.pick(key) }) } ?? self[key] ?? .null
    }

    var items: [FakeAPIJSONValue] { array ?? [] }
    var strings: [String] { items.compactMap(\.string) }

    /// The numeric value. NaN if the value is not a number, so that comparisons fail.
    var doubleOrNaN: Double { if case .number(let value) = self { value } else { integer.map(Double.init) ?? .nan } }
}
