import BackendAPI
import ClusterModel
import Foundation
import HTTP
import Support

/// Turns connection and TLS errors into a `RequestFailure` with a message for the user.
extension APIServerClient {
    func failure(_ error: HTTPError) async -> RequestFailure {
        if let proxy = config.proxy { return proxyFailure(error, URL(string: proxy)?.host() ?? "") }
        switch error {
        case .tls(let tlsError): return await failure(tlsError)
        case .badURL: return permanentFailure("invalid URL; set `server` in the kubeconfig to https://HOST:PORT")
        case .invalidTLSSettings(let what): return permanentFailure("\(what): fix the kubeconfig")
        default: if let failure = tunnelFailure { return failure }
        }
        switch error {
        case .timeout(let isSent):
            let line = "\(server): request timed out; check that the API server is up and not blocked by a firewall"
            return RequestFailure(error: .unreachable(line), isRetryable: true, isUnsent: !isSent, isUnanswered: isSent)
        case .unknownHost:
            let name = config.address?.host ?? ""
            return unreachableFailure("cannot resolve \(name); check DNS and the server address in the kubeconfig")
        case .notConnected(ECONNREFUSED):
            return unreachableFailure(
                "connection refused; check that the API server is up and that its address is correct"
            )
        case .notConnected(let code):
            let reason = code == 0 ? "no connection" : String(cString: strerror(code))
            return unreachableFailure(
                "\(reason); check that the API server's address is correct and reachable from this host"
            )
        case .connectionLost(_, isFirst: true) where await isClientCertificateRejected:
            return await failure(.clientCertificateRejected)
        case .connectionLost(let code, _) where code != 0:
            return noAnswerFailure("connection lost (\(String(cString: strerror(code))))")
        default: return noAnswerFailure("connection lost before the response was complete")
        }
    }

    /// The error to report when a server without TLS answers 401. Evenkeel never sends credentials without TLS, so the
    /// request had none.
    var credentialsWithheldFailure: RequestFailure {
        RequestFailure(
            error: .refused(
                "\(server): 401 Unauthorized, because credentials are not sent over plain HTTP; set `server` in the kubeconfig to https://HOST:PORT"
            )
        )
    }

    /// The error to report for a failed request through a proxy. The proxy hides the details of errors between itself
    /// and the API server.
    private func proxyFailure(_ error: HTTPError, _ proxy: String) -> RequestFailure {
        switch error {
        case .proxyFailed(407):
            return permanentFailure("the proxy \(proxy) requires credentials: add them to the kubeconfig's proxy-url")
        case .notConnected, .unknownHost:
            return unreachableFailure(
                """
                the proxy \(proxy) is unreachable; check that it is up and that proxy-url in the kubeconfig is correct
                """
            )
        case .tls:
            return permanentFailure(
                "TLS handshake through the proxy \(proxy) failed; check that certificate-authority in the kubeconfig matches the server"
            )
        case .timeout(true):
            return noAnswerFailure("request through the proxy \(proxy) timed out; check that the API server is up")
        default:
            return noAnswerFailure(
                """
                the proxy \(proxy) could not connect to the API server: check that the server is up and reachable \
                from the proxy
                """
            )
        }
    }

    /// The error that the SSH tunnel to the API server reports, if any. This error is more precise than the error of
    /// the local socket.
    private var tunnelFailure: RequestFailure? { connection.takeFailure().map(unreachableFailure) }

    private func unreachableFailure(_ reason: String) -> RequestFailure {
        RequestFailure(
            error: .unreachable("\(server): \(reason)"),
            isRetryable: true,
            isUnreachable: true,
            isUnsent: true
        )
    }

    private func noAnswerFailure(_ reason: String) -> RequestFailure {
        RequestFailure(error: .unreachable("\(server): \(reason)"), isRetryable: true, isUnanswered: true)
    }

    private func permanentFailure(_ reason: String) -> RequestFailure {
        RequestFailure(error: .refused("\(server): \(reason)"), isUnsent: true)
    }

    private func failure(_ tlsError: HTTPError.TLSError) async -> RequestFailure {
        switch tlsError {
        case .hostNameMismatch:
            let name = config.serverName ?? config.address?.host ?? server
            return permanentFailure(
                "the server certificate is not valid for \(name): in the kubeconfig, set `server` or "
                    + "`tls-server-name` to a name that the certificate lists"
            )
        case .expired:
            guard let end = await certificateExpiry(), end < time.now else {
                return permanentFailure("the server's CA certificate has expired: renew it on the control plane")
            }
            var failure = permanentFailure("the server certificate expired at \(end): renew it on the control plane")
            failure.isServerCertificateExpired = true
            return failure
        case .notYetValid: return permanentFailure("the server certificate is not valid yet: check this host's clock")
        case .unknownAuthority:
            return permanentFailure(
                "the server certificate is not signed by the kubeconfig's CA: check certificate-authority in the kubeconfig"
            )
        case .clientCertificateRejected:
            return permanentFailure(
                "the client certificate was rejected; renew it, then copy the new kubeconfig to this host"
            )
        case .notTLS:
            return permanentFailure(
                """
                the server does not speak TLS; check the port and the scheme (http:// or https://) of `server` in the \
                kubeconfig
                """
            )
        case .handshakeAborted: return tunnelFailure ?? abortedHandshakeFailure
        case .other(let reason): return permanentFailure("TLS failed: \(reason)")
        }
    }

    /// The error for a TLS handshake that the server broke off. The server might be stopping or starting, or might not
    /// use TLS.
    private var abortedHandshakeFailure: RequestFailure {
        let line =
            "\(server): connection closed during the TLS handshake; the server may still be starting, or the port may be wrong"
        return RequestFailure(error: .unreachable(line), isRetryable: true, isUnsent: true)
    }
}
