import BuiltInPlaybooks
import ClusterModel
import Config
package import NodeAPI
package import Rollout
import Support

/// Makes network tests with the programs that a machine has, so that none has to be brought to the nodes.
extension SSHNodeShell: ConnectionTester {
    /// sshd allows ten sessions on one connection, and many nodes can ask the same peer.
    private static let maxTestsAtOnce = 6

    package func canTest(from node: NodeSSHTarget, ids: [String], asRoot: Bool) async throws -> Bool {
        let arguments = ids.filter { !$0.isEmpty }.map { ShellQuoting.quoted($0) }.joined(separator: " ")
        let call = "network_program >/dev/null && is_node \(arguments) && echo yes"
        return try await lines(of: call, on: node, asRoot: asRoot).contains("yes")
    }

    package func listConnections(on node: NodeSSHTarget, repositories: [String]?, asRoot: Bool) async throws -> [String]
    {
        let variables = ["REPOSITORIES": repositories?.joined(separator: "\n") ?? ""]
        let call = repositories == nil ? "connections_in_use flows" : "connections_in_use"
        let lines = try await lines(of: call, variables, on: node, asRoot: asRoot)
        guard lines.contains("listed") else { throw UserError(lines.last ?? "no output") }
        return lines
    }

    package func run(
        _ batch: ConnectionTestBatch,
        on node: NodeSSHTarget
    ) async throws -> [ConnectionTest: ConnectionAnswer] {
        let tests = batch.tests.enumerated().map { number, test in
            "\(number),\(test.kind.rawValue),\(test.host),\(test.port.map { "\($0)" } ?? ""),\(test.name ?? "")"
        }
        var variables = ["TESTS": tests.joined(separator: "\n"), "TIMEOUT": "\(batch.timeoutSeconds)"]
        variables["PERL_PROGRAM"] = BuiltInPlaybooks.text(of: "library/connect.pl")
        variables["PYTHON_PROGRAM"] = BuiltInPlaybooks.text(of: "library/connect.py")
        let call = if case .pod(let uid) = batch.origin { "run_tests \(ShellQuoting.quoted(uid))" } else { "run_tests" }
        let isLocal = batch.origin == .operator
        var (answers, details) = ([ConnectionTest: ConnectionAnswer](), [Int: [String]]())
        for line in try await lines(of: call, variables, on: node, asRoot: batch.asRoot && !isLocal, isLocal: isLocal) {
            let words = line.split(separator: " ").map(String.init)
            guard words.count >= 2, let number = Int(words[0]), batch.tests.indices.contains(number) else { continue }
            details[number, default: []] += words.dropFirst(2)
            guard let result = ConnectionResult(rawValue: words[1]) else { continue }
            answers[batch.tests[number]] = ConnectionAnswer(result, details: details[number, default: []])
        }
        return answers
    }

    /// Calls functions of `library/connections.sh` and `library/connections-in-use.sh`.
    func lines(
        of call: String,
        _ variables: [String: String] = [:],
        on node: NodeSSHTarget,
        asRoot: Bool,
        isLocal: Bool = false
    ) async throws -> [String] {
        let script = MachineScript(
            "test connections",
            "set +e; \(call); exit 0",
            from: .connections,
            become: asRoot,
            needsSystemd: false,
            variables: ["NODE": node.node]
        )
        var step = script.step
        (step.timeout, step.location) = (.seconds(30), isLocal ? .operator : .node)
        let semaphore = testSemaphores[node.node] ?? SSHLoginSemaphore(slots: Self.maxTestsAtOnce)
        testSemaphores[node.node] = semaphore
        let all = script.variables.merging(variables) { $1 }
        return try await semaphore.withSlot { try await output(of: step, on: node, all) }
            .split(whereSeparator: \.isNewline).map(String.init)
    }
}
