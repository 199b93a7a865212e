import ClusterModel
import Foundation
import PlanModel
import Testing

/// Runs the program on situations from real clusters, and checks the expected results.
struct RealWorldCaseTests {
    @Test(arguments: RealWorldScenario.names)
    func `each real-world case gives the expected result`(name: String) async throws {
        let situation = try RealWorldScenario(named: name)
        #expect(!situation.runs.isEmpty)
        try await ScratchFolder.with { scratch in
            let files = RealWorldScenario.folder.appending(path: name)
            for file in try FileManager.default.contentsOfDirectory(atPath: files.path) {
                try FileManager.default.copyItem(atPath: files.appending(path: file).path, toPath: scratch.path(file))
            }
            for run in situation.runs {
                let result = try await scratch.tool.shell("evenkeel() { \"$0\" \"$@\"; }\n" + run.run)
                #expect(result.status == .exited(run.exit ?? 0), "\(run.run): \(result.errors)")
                try check(result, run)
            }
        }
    }

    private func check(
        _ result: EvenkeelProcess.CommandOutput,
        _ expected: RealWorldScenario.ExpectedCommandResult
    ) throws {
        let text = result.output + result.errors
        for words in expected.says ?? [] { #expect(text.contains(words), "\(text.prefix(4000))") }
        for words in expected.neverSays ?? [] { #expect(!text.contains(words)) }
        guard expected.concernsPlan else { return }
        let plan = try JSONDecoder().decode(PlanFile.self, from: Data(result.output.utf8)).plan()
        check(plan, expected)
        for words in expected.findings ?? [] { #expect(plan.findings.contains { $0.isMeant(by: words) }, "\(words)") }
        for words in expected.noFindings ?? [] {
            #expect(!plan.findings.contains { $0.isMeant(by: words) }, "\(words)")
        }
        guard let warnings = expected.warnings else { return }
        let found = plan.findings.filter { $0.severity == .warning }
        for words in warnings { #expect(found.contains { $0.isMeant(by: words) }, "\(words)") }
        for finding in found { #expect(warnings.contains { finding.isMeant(by: $0) }, "\(finding.message)") }
    }

    private func check(_ plan: Plan, _ expected: RealWorldScenario.ExpectedCommandResult) {
        if let planned = expected.planned { #expect(Set(plan.waves.flatMap(\.nodes)) == Set(planned)) }
        if let blocked = expected.blocked { #expect(Set(plan.obstacles.compactMap(\.node)) == Set(blocked)) }
        for wave in plan.waves { #expect(wave.nodes.count { expected.apart?.contains($0) == true } < 2) }
        if let last = expected.last { #expect(plan.waves.last?.nodes == [last]) }
        if let order = expected.order {
            let ranks = plan.waves.map { wave in
                wave.moves.compactMap { move in order.firstIndex { "\(move.pod)".hasPrefix($0) } }
            }
            #expect(ranks.contains { Set($0).count == order.count } && ranks.allSatisfy { $0 == $0.sorted() })
        }
        for move in expected.moves ?? [] {
            let words = move.unwrapped
            let moves = plan.waves.flatMap(\.moves).filter { "\($0.pod)".hasPrefix(words[0]) }
            #expect(moves.contains { [$0.from, $0.to] == Array(words.dropFirst()) }, "\(move)")
        }
    }
}

extension RealWorldScenario.ExpectedCommandResult {
    /// True if this run has expectations that need the plan as JSON.
    fileprivate var concernsPlan: Bool {
        last != nil || [planned, blocked, warnings, apart, order, moves, findings, noFindings].contains { $0 != nil }
    }
}

extension Finding {
    /// - Parameter words: `RULE` or `RULE SUBJECT`. For a pod, a prefix of its name also matches.
    fileprivate func isMeant(by words: String) -> Bool {
        let parts = words.split(separator: " ", maxSplits: 1).map(String.init)
        guard parts[0] == rule.rawValue, parts.count == 2 else { return parts[0] == rule.rawValue }
        if let workload { return "\(workload.namespace)/\(workload.name)" == parts[1] }
        return [node, subject, budget.map { "\($0)" }].contains(parts[1])
            || pod.map { "\($0)".hasPrefix(parts[1]) } == true
    }
}
