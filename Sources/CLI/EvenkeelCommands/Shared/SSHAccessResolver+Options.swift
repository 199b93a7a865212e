import Config
import Foundation
import NodeAPI
import NodeAccess
import SSH
import Support

extension SSHAccessResolver {
    /// Determines how to reach the nodes over SSH. Command-line options take precedence over the settings. If a key
    /// needs a passphrase, the user is asked on the terminal.
    init(_ settings: Settings, _ clusterOptions: ClusterOptions, mayPrompt: Bool = true) throws {
        var flags = SSHCommandLineOverrides()
        (flags.user, flags.port, flags.identity) = (clusterOptions.user, clusterOptions.port, clusterOptions.identity)
        (flags.knownHosts, flags.acceptNewHostKeys, flags.jumps) = (
            clusterOptions.knownHosts, clusterOptions.acceptNewHostKeys, clusterOptions.jumps
        )
        let ask: @Sendable (String) throws -> String = { try SecretPrompt.ask($0) }
        try self.init(settings, flags, ask: mayPrompt && SecretPrompt.canAsk ? ask : nil, note: Console.printNote)
        uploadRules = ProcessInfo.processInfo.environment[OrderUploadRules.stateVariable].map {
            OrderUploadRules(settings, file: clusterOptions.settingsFileName, state: $0)
        }
        logins = mayPrompt || !SecretPrompt.canAsk ? Self.sharedLogins : Self.unattendedLogins
        let context = clusterOptions.context ?? settings.kubernetes.context
        // The scripts have another working folder, so they need absolute paths.
        let files = clusterOptions.namedKubeconfig(settings)?.split(separator: ":")
        clusterVariables["KUBECONFIG"] = files?.map { URL(fileURLWithPath: String($0)).path }.joined(separator: ":")
        (clusterVariables["KUBE_CONTEXT"], clusterVariables["HELM_KUBECONTEXT"]) = (context, context)
    }

    /// One for the process, so that a gateway asks once for a command.
    private static let sharedLogins = makeLogins(usesTerminal: SecretPrompt.canAsk)
    /// A service that was started on a terminal must not wait there for an answer at night.
    private static let unattendedLogins = makeLogins(usesTerminal: false)

    private static func makeLogins(usesTerminal: Bool) -> SSHSharedLogins {
        var prompt: (@Sendable (String) throws -> String)? = SSHAskpass.userProgram
        if prompt == nil, usesTerminal { prompt = { try SecretPrompt.ask(TerminalSafeText.of($0)) } }
        let cache = ProcessInfo.processInfo.environment["XDG_CACHE_HOME"].flatMap { $0.hasPrefix("/") ? $0 : nil }
        return SSHSharedLogins(
            folder: "\(cache ?? "\(HomeFolder.path)/.cache")/evenkeel/ssh-logins",
            questioner: prompt.map { SSHQuestioner(prompt: $0, note: Console.printNote) }
        )
    }
}
