import ArgumentParser
import ClusterModel
import Config
import Execution
import Foundation
import PlanModel
import Planning
import Rollout
import Support
import Synchronization
import Testing

@testable import EvenkeelCommands
@testable import Operations

/// Tests where the values of playbook inputs come from, and that secrets are never shown.
struct PlaybookInputSourceTests {
    private static let text = """
        name: patch
        inputs:
          MIRROR: {default: "http://mirror"}
          TOKEN: {secret: true, required: true, description: for the registry}
        steps:
          - {name: install, run: "true"}

        """

    private func plan(_ playbook: String = Self.text) -> Plan {
        var plan = SinglePassWavePlanner(
            cluster: .init(nodes: []),
            policy: MaintenancePolicy(),
            request: PlanRequest(purpose: .maintenance),
            playbook: PlaybookStoredInPlan(file: "patch.yaml", text: playbook, inputs: ["MIRROR": "http://own"]),
            createdAt: .init(milliseconds: 0)
        ).plan()
        plan.waves = []
        return plan
    }

    private func options(_ arguments: String...) throws -> UserProvidedPlaybookInputs {
        try PlaybookInputCLIOptions.parse(arguments).providedInputs(settings: .default)
    }

    /// Returns the playbook with its inputs, given an input file with this text.
    private func work(file text: String, mode: Int = 0o600, _ more: String = "") async throws -> PlaybookWithInputs {
        try await ScratchFolder.with { scratch in
            let words = "--input-file \(try scratch.write(text, to: "secrets", mode: mode)) \(more)".unwrapped
            return try PlaybookWithInputs(
                plan(),
                PlaybookInputCLIOptions.parse(words).providedInputs(settings: .default),
                in: .silent
            )
        }
    }

    @Test func `an input file provides secrets and overrides the inputs of the plan`() async throws {
        let text = "# for the registry\n\nTOKEN='a=b # c'\nMIRROR=http://file\n"
        let work = try await work(file: text)
        #expect(work.inputs == ["TOKEN": "a=b # c", "MIRROR": "http://file"])
        #expect(work.secrets == ["a=b # c"])
    }

    @Test(arguments: [("TOKEN=one\nTOKEN=two\n", ""), ("TOKEN=x\nMIRROR=one\n", "--input MIRROR=two")])
    func `two values for one input are refused, and are not shown`(text: String, option: String) async {
        let error = await #expect(throws: UserError.self) { try await work(file: text, option) }
        #expect(
            error?.description.contains(option.isEmpty ? "; remove one of the two lines" : ": remove one of the values")
                == true
        )
        #expect(error?.description.replacing("the two lines", with: "").contains("two") == false)
    }

    @Test func `quotes around a whole value are no part of it`() async throws {
        let work = try await work(file: "TOKEN=\"a'b\"\nMIRROR='http://\"x\"'\n")
        #expect(work.inputs == ["TOKEN": "a'b", "MIRROR": "http://\"x\""])
    }

    @Test func `the secrets file in the settings provides only secrets that are not given otherwise`() async throws {
        try await ScratchFolder.with { scratch in
            let text = "TOKEN=kept\nMIRROR=http://kept\nOTHER=of another playbook\n"
            let site = Settings(secretsFile: try scratch.write(text, to: "secrets", mode: 0o600))
            let work = try PlaybookWithInputs(
                plan(),
                PlaybookInputCLIOptions.parse([]).providedInputs(settings: site),
                in: .silent
            )
            #expect(work.inputs == ["TOKEN": "kept", "MIRROR": "http://own"])
            let own = try scratch.write("TOKEN=given\n", to: "given", mode: 0o600)
            let given = try PlaybookInputCLIOptions.parse(["--input-file", own]).providedInputs(settings: site)
            #expect(try PlaybookWithInputs(plan(), given, in: .silent).inputs["TOKEN"] == "given")
        }
    }

    @Test(arguments: [0o640, 0o604, 0o644, 0o660])
    func `a file that others can read is refused`(mode: Int) async {
        let error = await #expect(throws: UserError.self) { try await work(file: "TOKEN=x\n", mode: mode) }
        #expect(error?.description.contains("chmod 600") == true)
    }

    @Test func `an invalid line is reported by its number, without its content`() async {
        let error = await #expect(throws: UserError.self) { try await work(file: "MIRROR=a\n\nhunter2\n") }
        #expect(error?.description.contains("secrets:3") == true)
        #expect(error?.description.contains("hunter2") == false)
    }

    @Test func `a secret on the command line is refused, whatever it is`() throws {
        let error = #expect(throws: UserError.self) {
            try PlaybookWithInputs(plan(), options("--input", "TOKEN=hunter2"), in: .silent)
        }
        #expect(error?.isUsageError == true)
        #expect(error?.description.contains("--input-file") == true)
        #expect(error?.description.contains("hunter2") == false)
    }

    @Test func `only a missing secret is prompted for, and only once`() throws {
        let asked = Mutex<[String]>([])
        var context = OperationContext.silent
        context.prompts = OperationContext.Prompts(
            secret: { name in
                asked.withLock { $0.append(name) }
                return "typed"
            },
            confirm: { _ in false }
        )
        let work = try PlaybookWithInputs(plan(), options(), in: context)
        #expect(asked.withLock { $0.map { $0.prefix { $0 != " " } } } == ["TOKEN"])
        #expect(work.inputs == ["TOKEN": "typed", "MIRROR": "http://own"])
    }

    @Test func `without a prompt, the error names the missing secret and the option for it`() throws {
        let error = #expect(throws: UserError.self) { try PlaybookWithInputs(plan(), options(), in: .silent) }
        #expect(error?.description.contains("TOKEN") == true)
        #expect(error?.description.contains("--input-file") == true)
    }

    @Test func `an abort needs a secret only where a step has an undo`() throws {
        let work = try PlaybookWithInputs(plan(), options(), abortsRun: true, in: .silent)
        #expect(work.inputs == ["TOKEN": "", "MIRROR": "http://own"])
        let undoable = Self.text.replacing(#"run: "true""#, with: #"run: "true", undo: "true""#)
        #expect(throws: UserError.self) {
            try PlaybookWithInputs(plan(undoable), options(), abortsRun: true, in: .silent)
        }
    }

    @Test func `an edited playbook is reported, with instructions to use the new version`() async throws {
        try await ScratchFolder.with { scratch in
            try scratch.write(Self.text, to: "patch.yaml")
            let attached = PlaybookStoredInPlan(file: "patch.yaml", in: scratch.folder, text: Self.text)
            #expect(attached.changeWarning(abortCommand: "evenkeel abort") == nil)
            try scratch.write(Self.text + "# corrected\n", to: "patch.yaml")
            let note = try #require(attached.changeWarning(abortCommand: "evenkeel abort"))
            #expect(note.hasPrefix("patch.yaml has changed since planning"))
            #expect(note.contains("`evenkeel abort`, then plan again"))
            #expect(attached.changeWarning(abortCommand: nil)?.contains("abort") == false)
            try scratch.remove("patch.yaml")
            #expect(attached.changeWarning(abortCommand: nil) == nil)
        }
    }

    @Test func `an upload file that changes between two nodes is reported once`() {
        func hand(_ files: [String: String]?) -> RunEvent {
            .sessionStarted(
                by: RunStartOrResumeRecord(user: "ops@a", process: 1, release: "1", plan: "", steps: [], files: files)
            )
        }
        let first = UploadedFileTracker([hand(["a.deb": "1", "b.deb": "1"])])
        let changes = first.changes(in: ["a.deb": "2", "b.deb": "1", "c.deb": "1"], abort: "evenkeel abort")
        #expect(changes.count == 1 && changes.first?.hasPrefix("a.deb changed during the run") == true)
        // The record keeps the checksums of files that were not uploaded again.
        let record = first.digestsToStore(of: ["a.deb": "2"])
        #expect(record == ["a.deb": "2", "b.deb": "1"])
        #expect(
            UploadedFileTracker([hand(["a.deb": "1"]), hand(record), hand(nil)]).changes(in: ["a.deb": "2"], abort: "")
                .isEmpty
        )
    }

    @Test func `out-of-service nodes that got the old file are reported with a fix`() throws {
        let hand = RunStartOrResumeRecord(
            user: "ops@a",
            process: 1,
            release: "1",
            plan: "",
            steps: [],
            files: ["a.deb": "1"]
        )
        let report = PlaybookStepResult(name: "bring", outcome: .done)
        let events: [RunEvent] = [
            .sessionStarted(by: hand), .stepFinished(node: "w-1", step: 0, report: report), .uncordoned(node: "w-1"),
            .stepFinished(node: "w-2", step: 0, report: report), .stepFinished(node: "w-3", step: 0, report: report),
        ]
        let memory = UploadedFileTracker(events, steps: ["w-1": [0], "w-2": [0], "w-3": [1]])
        let note = try #require(memory.changes(in: ["a.deb": "2"], abort: "evenkeel abort").first)
        #expect(
            note.contains("but w-2 received the old one. Copy the new version there")
                && note.contains("`evenkeel abort`")
        )
    }
}
