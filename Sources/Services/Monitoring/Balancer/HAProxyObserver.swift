import ClusterModel
package import Config
import Foundation
import NodeAPI
package import NodeAccess
package import Rollout
import Support

/// Reads the state of the nodes' servers from each HAProxy in the settings.
package struct HAProxyObserver: ServiceObserver {
    package let kind = ServiceObservation.Kind.balancerServer
    private let script: String
    /// Nil if HAProxy is asked from the computer that runs Evenkeel.
    private let remote: (machines: [NodeSSHTarget], shell: SSHNodeShell)?

    private static let timeout = Duration.seconds(15)

    /// Returns nil if the load balancer has only the user's own commands, which do not tell its state.
    ///
    /// - Parameter access: evaluated only if HAProxy is on another machine.
    package static func open(
        _ settings: LoadBalancerSettings?,
        _ access: @autoclosure () throws -> SSHAccessResolver,
        nodes: [String]
    ) async throws -> HAProxyObserver? {
        guard let settings, let state = settings.stateScript else { return nil }
        let script = "set -- \(nodes.map { ShellQuoting.quoted($0) }.joined(separator: " "))\n\(state)"
        if settings.via.isEmpty { return HAProxyObserver(script: script, remote: nil) }
        var access = try access()
        let machines = try settings.via.map { try access.gateway($0, of: "balancer.via") }
        return HAProxyObserver(script: script, remote: (machines, try await access.makeShell()))
    }

    package func close() async { await remote?.shell.close() }

    /// Throws if one load balancer does not answer, because its servers would otherwise count as removed.
    package func observe() async throws -> [ServiceObservation: ServiceObservation.Answer] {
        guard let (machines, shell) = remote else {
            return try Self.answers(in: try await askLocally(), from: "operator")
        }
        var all: [ServiceObservation: ServiceObservation.Answer] = [:]
        for machine in machines {
            let output = try await ask(machine, through: shell)
            all.merge(try Self.answers(in: output, from: machine.node, isOneOfSeveral: machines.count > 1)) { $1 }
        }
        return all
    }

    private func askLocally() async throws -> String {
        let output = try await MonotonicWallClock().withTimeout(Self.timeout) { [script] in
            try await ShellCommandRunner.output(of: script)
        }
        guard let output else { throw UserError("timed out waiting for HAProxy") }
        return String(decoding: output, as: UTF8.self)
    }

    private func ask(_ machine: NodeSSHTarget, through shell: SSHNodeShell) async throws -> String {
        let command = "sh -c \(ShellQuoting.quoted(script))"
        let answer: ScriptAnswer
        do {
            answer = try await shell.send(command, purpose: "load balancer state", to: machine, timeout: Self.timeout)
        } catch {
            // The connection might be dead without being closed, so the next attempt logs in again.
            await shell.disconnect(machine)
            throw error
        }
        if answer.exitCode == 0 { return answer.output }
        let reason = answer.errors.split(whereSeparator: \.isNewline).last ?? "no output"
        throw UserError("HAProxy on \(machine.node) is not responding: \(reason)")
    }

    /// Reads the output of ``Config/LoadBalancerSettings/stateScript``.
    ///
    /// - Parameter isOneOfSeveral: true to put the source into the names. Each load balancer has its own checks, and
    ///   needs a working server of its own.
    static func answers(
        in output: String,
        from source: String,
        isOneOfSeveral: Bool = false
    ) throws -> [ServiceObservation: ServiceObservation.Answer] {
        let lines = output.split(whereSeparator: \.isNewline)
        guard let table = HAProxyServerTable(lines) else {
            throw UserError("HAProxy returned no table for `show stat`; check `balancer.haproxy` in the config")
        }
        let prefix = isOneOfSeveral ? "\(source):" : ""
        var answers: [ServiceObservation: ServiceObservation.Answer] = [:]
        for words in lines.map({ $0.split(separator: " ") }) where words.count == 3 && words[0] == "host" {
            let server = String(words[2])
            let observation = ServiceObservation(
                .balancerServer,
                name: prefix + server,
                source: source,
                service: prefix + String(server.prefix { $0 != "/" }),
                node: String(words[1])
            )
            answers[observation] = table.answer(for: server)
        }
        return answers
    }
}
