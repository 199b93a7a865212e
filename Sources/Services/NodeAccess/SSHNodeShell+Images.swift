import Config
package import Execution
import SSH

/// Pulls container images on a node with `crictl`.
extension SSHNodeShell: ImagePuller {
    private static let pullTimeout: Duration = .seconds(600)
    private static let alreadyPresentExitCode = 3
    private static let noToolExitCode = 4

    /// The script that pulls an image. k3s and RKE2 include their own `crictl`.
    private static let pull = """
        tool=crictl
        if ! command -v crictl >/dev/null 2>&1; then
          if command -v k3s >/dev/null 2>&1; then tool="k3s crictl"
          elif [ -x /var/lib/rancher/rke2/bin/crictl ]; then
            tool=/var/lib/rancher/rke2/bin/crictl
            export CRI_CONFIG_FILE=/var/lib/rancher/rke2/agent/etc/crictl.yaml
          else exit \(noToolExitCode)
          fi
        fi
        if $tool inspecti "$IMAGE" >/dev/null 2>&1; then exit \(alreadyPresentExitCode); fi
        $tool pull "$IMAGE"
        """

    /// Pulls a container image on the node. Does not take the node's script lock, so that no playbook step waits for a
    /// pull.
    package func pull(_ image: String, on node: NodeSSHTarget) async throws -> ImagePullOutcome {
        let step = PlaybookStep(name: "pull", run: Self.pull, timeout: Self.pullTimeout)
        let text = try RemoteScriptRenderer.render(Self.pull, environment: ["IMAGE": image], timeout: Self.pullTimeout)
        let (command, preamble) = RemoteScriptRenderer.shellCommand(options.sudoMode(for: step, user: node.ssh.user))
        let tail = ScriptOutputTail(secrets: options.allSecrets)
        let result = try await connection(to: node).execute(
            command,
            purpose: "pull image",
            standardInput: preamble + text,
            timeout: Self.pullTimeout + RemoteScriptRenderer.killDelay + .seconds(5),
            outputLimit: 128,
            onOutput: { tail.append($0) }
        )
        let lastLine = tail.text.split(whereSeparator: \.isNewline).last.map(String.init)
        switch result.exit {
        case .status(0): return .pulled
        case .status(Self.alreadyPresentExitCode): return .alreadyPresent
        case .status(Self.noToolExitCode): return .hasNoTool
        case .status(let code): return .failed(reason: lastLine ?? "exit status \(code)")
        case .signal(let name): return .failed(reason: lastLine ?? "signal \(name)")
        }
    }
}
