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
        case .badURL: return permanentFailure("is no URL: write the kubeconfig's server as https://HOST:PORT")
        case .invalidTLSSettings(let what): return permanentFailure("\(what): correct the kubeconfig")
        default: if let failure = tunnelFailure { return failure }
        }
        switch error {
        case .timeout(let isSent):
            let line = "\(server): no answer in time: is the API server up, and is a firewall in between?"
            return RequestFailure(error: .unreachable(line), isRetryable: true, isUnsent: !isSent, isUnanswered: isSent)
        case .unknownHost:
            let name = config.address?.host ?? ""
            return unreachableFailure("the name \(name) cannot be resolved: check the kubeconfig's server and the DNS")
        case .notConnected(ECONNREFUSED):
            return unreachableFailure(
                "connection refused: nothing listens there: is this the API server's address, and is it up?"
            )
        case .notConnected(let code):
            let reason = code == 0 ? "no connection" : String(cString: strerror(code))
            return unreachableFailure("\(reason): is this the API server's address, and can it be reached from here?")
        case .connectionLost(_, isFirst: true) where await isClientCertificateRejected:
            return await failure(.clientCertificateRejected)
        case .connectionLost(let code, _) where code != 0:
            return noAnswerFailure("the connection was lost (\(String(cString: strerror(code))))")
        default: return noAnswerFailure("the connection was lost before the answer was complete")
        }
    }

    /// The error to report when a server without TLS answers 401. Evenkeel never sends credentials without TLS, so the
    /// request had none.
    var credentialsWithheldFailure: RequestFailure {
        RequestFailure(
            error: .refused(
                "\(server): 401, and the kubeconfig's credentials are not sent without TLS: write its server as https://HOST:PORT"
            )
        )
    }

    /// The error to report for a failed request through a proxy. The proxy hides the details of errors between itself
    /// and the API server.
    private func proxyFailure(_ error: HTTPError, _ proxy: String) -> RequestFailure {
        switch error {
        case .proxyFailed(407):
            return permanentFailure("the proxy \(proxy) wants a login: write it into the kubeconfig's proxy-url")
        case .notConnected, .unknownHost:
            return unreachableFailure("the proxy \(proxy) cannot be reached: is it up, and is proxy-url right?")
        case .tls:
            return permanentFailure(
                "TLS failed through the proxy \(proxy): does the kubeconfig's certificate-authority vouch for the server?"
            )
        case .timeout(true):
            return noAnswerFailure("no answer in time through the proxy \(proxy): is the API server up?")
        default:
            return noAnswerFailure("the proxy \(proxy) did not lead there: may it reach the server, and is that up?")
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
                "its certificate is not made out to \(name): write a name that it has into the kubeconfig, as server or as "
                    + "tls-server-name"
            )
        case .expired:
            guard let end = await certificateExpiry(), end < time.now else {
                return permanentFailure("the certificate of its authority has expired: renew it on the control plane")
            }
            var failure = permanentFailure("its certificate expired at \(end): renew it on the control plane")
            failure.isServerCertificateExpired = true
            return failure
        case .notYetValid: return permanentFailure("its certificate is not valid yet: is this machine's clock right?")
        case .unknownAuthority:
            return permanentFailure(
                "its certificate is not signed by the kubeconfig's certificate-authority: check that entry"
            )
        case .clientCertificateRejected:
            return permanentFailure("it did not accept our client certificate: renew it, and copy the new kubeconfig")
        case .notTLS:
            return permanentFailure(
                "it does not speak TLS: is the port right, or should the kubeconfig's server begin with http:?"
            )
        case .handshakeAborted: return tunnelFailure ?? abortedHandshakeFailure
        case .other(let reason): return permanentFailure("TLS failed: \(reason)")
        }
    }

    /// The error for a TLS handshake that the server broke off. The server might be stopping or starting, or might not
    /// use TLS.
    private var abortedHandshakeFailure: RequestFailure {
        let line = "\(server): it broke off the TLS handshake: is it coming up just now, and is the port right?"
        return RequestFailure(error: .unreachable(line), isRetryable: true, isUnsent: true)
    }
}
