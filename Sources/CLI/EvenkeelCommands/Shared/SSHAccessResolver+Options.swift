import Config
import Foundation
import NodeAccess

extension SSHAccessResolver {
    /// Determines how to reach the nodes over SSH. Command-line options take precedence over the settings. If a key
    /// needs a passphrase, the user is asked on the terminal.
    init(_ settings: Settings, _ clusterOptions: ClusterOptions) throws {
        var flags = SSHCommandLineOverrides()
        (flags.user, flags.port, flags.identity) = (clusterOptions.user, clusterOptions.port, clusterOptions.identity)
        (flags.knownHosts, flags.acceptNewHostKeys, flags.jumps) = (
            clusterOptions.knownHosts, clusterOptions.acceptNewHostKeys, clusterOptions.jumps
        )
        let ask: @Sendable (String) throws -> String = { try SecretPrompt.ask($0) }
        try self.init(settings, flags, ask: SecretPrompt.canAsk ? ask : nil, note: Console.printNote)
        let context = clusterOptions.context ?? settings.kubernetes.context
        // The scripts have another working folder, so they need absolute paths.
        let files = clusterOptions.namedKubeconfig(settings)?.split(separator: ":")
        clusterVariables["KUBECONFIG"] = files?.map { URL(fileURLWithPath: String($0)).path }.joined(separator: ":")
        (clusterVariables["KUBE_CONTEXT"], clusterVariables["HELM_KUBECONTEXT"]) = (context, context)
    }
}
