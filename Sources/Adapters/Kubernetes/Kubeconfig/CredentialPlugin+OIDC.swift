extension CredentialPlugin {
    /// Stands for the `auth-provider` named `oidc`. When the API server rejects the token, kubectl renews it.
    ///
    /// A refresh token often works only once. kubectl saves the new one in the kubeconfig, so Evenkeel lets it renew.
    static func oidc(token: String?, context: String, in paths: [String]) -> CredentialPlugin {
        let field = #"{{index (index .users 0).user "auth-provider" "config" "id-token"}}"#
        let script = #"""
            command -v kubectl >/dev/null || { echo "the id-token is not accepted, and kubectl, which renews it, is missing" >&2; exit 1; }
            kubectl --context "$1" get --raw /version >/dev/null &&
              kubectl --context "$1" config view --minify --raw --output 'go-template={"status": {"token": "\#(field)"}}'
            """#
        return CredentialPlugin(
            command: "/bin/sh",
            arguments: ["-c", script, "sh", context],
            environment: ["KUBECONFIG": paths.joined(separator: ":")],
            apiVersion: "client.authentication.k8s.io/v1",
            kubeconfigPath: paths.joined(separator: ", "),
            displayName: "oidc",
            firstToken: token.flatMap { $0.isEmpty ? nil : $0 }
        )
    }
}
