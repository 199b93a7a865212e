import Config
import TestSupport
import Testing

/// Runs the scripts of a shipped playbook that have `on: operator`, in a temporary folder.
struct OperatorSandbox {
    let playbook: Playbook
    let files: ShellSandbox
    var inputs: [String: String]
    var environment = ScriptEnvironmentVariables(node: "worker-1", role: .worker, runID: "run")
    var address = "127.0.0.21"
    var machines = ""

    /// The variables with which Ansible runs its modules on this machine, as this user.
    static let localConnection = "ansible_connection=local\nansible_become=false\nansible_python_interpreter=python3"

    init(_ name: String, inputs: [String: String], programs: [String: String] = [:]) throws {
        let path = "playbooks/\(name).yaml"
        playbook = try Playbook.load(file: path, text: Project.text(of: path))
        files = try ShellSandbox(programs: programs)
        self.inputs = inputs
    }

    func write(_ text: String, to path: String) throws {
        try files.run(["sh", "-c", #"cd && mkdir -p "$(dirname "$0")""#, path])
        try files.write(text + "\n", to: path)
    }

    /// Runs the checks for the role, and returns each problem as `CODE: TEXT`.
    func problems() throws -> [String] {
        try playbook.preflight(for: environment.role).filter { $0.location == .operator }.flatMap { check in
            let result = try run(check.run)
            #expect(result.code == 0, "\(result.errors)")
            return result.text.split(separator: "\n").map {
                $0.split(separator: "\t").dropFirst(2).prefix(2).joined(separator: ": ")
            }
        }
    }

    func runStep() throws -> (text: String, errors: String, code: Int32) {
        try run(playbook.steps(for: environment.role).first?.run)
    }

    func run(_ script: String?) throws -> (text: String, errors: String, code: Int32) {
        let script = try #require(script)
        let variables = environment.variables(inputs: try playbook.resolveInputs(provided: inputs))
        let assignments =
            variables.map { "\($0.key)=\($0.value)" } + ["NODE_ADDRESS=\(address)", "MACHINES=\(machines)"]
        let functions = try [Project.text(of: "playbooks/library/preflight.sh")] + playbook.functions.map(\.text)
        try files.write((functions + ["cd", script]).joined(separator: "\n"), to: "script")
        return try files.run(assignments + ["sh", "-e", "\(files.folder)/script"])
    }
}
