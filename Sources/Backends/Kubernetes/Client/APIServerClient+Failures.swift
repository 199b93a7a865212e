import BackendAPI
import ClusterModel
import Foundation
import HTTP
import Support

/// What goes wrong before there is an answer.
extension APIServerClient {
    func setback(_ trouble: HTTPError) async -> RequestFailure {
        if let proxy = config.proxy { return proxySetback(trouble, URL(string: proxy)?.host() ?? "") }
        switch trouble {
        case .tls(let fault): return await setback(fault)
        case .badURL: return refusal("is no URL: write the kubeconfig's server as https://HOST:PORT")
        case .unusable(let what): return refusal("\(what): correct the kubeconfig")
        default: if let setback = blockedSetback { return setback }
        }
        switch trouble {
        case .silence(let isSent):
            let line = "\(server): no answer in time: is the API server up, and is a firewall in between?"
            return RequestFailure(error: .unreachable(line), mayPass: true, isUnsent: !isSent, isSilence: isSent)
        case .unknownHost:
            let name = config.address?.host ?? ""
            return absence("the name \(name) cannot be resolved: check the kubeconfig's server and the DNS")
        case .notConnected(ECONNREFUSED):
            return absence("connection refused: nothing listens there: is this the API server's address, and is it up?")
        case .notConnected(let code):
            let reason = code == 0 ? "no connection" : String(cString: strerror(code))
            return absence("\(reason): is this the API server's address, and can it be reached from here?")
        case .lost(_, isFirst: true) where await isTurnedAway: return await setback(.identityRefused)
        case .lost(let code, _) where code != 0:
            return loss("the connection was lost (\(String(cString: strerror(code))))")
        default: return loss("the connection was lost before the answer was complete")
        }
    }

    /// The server wants to know who asks.
    var credentialsWithheld: RequestFailure {
        RequestFailure(
            error: .refused(
                "\(server): 401, and the kubeconfig's credentials are not sent without TLS: write its server as https://HOST:PORT"
            )
        )
    }

    /// What lies behind a proxy cannot be looked at more closely.
    private func proxySetback(_ trouble: HTTPError, _ proxy: String) -> RequestFailure {
        switch trouble {
        case .notLed(407): return refusal("the proxy \(proxy) wants a login: write it into the kubeconfig's proxy-url")
        case .notConnected, .unknownHost:
            return absence("the proxy \(proxy) cannot be reached: is it up, and is proxy-url right?")
        case .tls:
            return refusal(
                "TLS failed through the proxy \(proxy): does the kubeconfig's certificate-authority vouch for the server?"
            )
        case .silence(true): return loss("no answer in time through the proxy \(proxy): is the API server up?")
        default: return loss("the proxy \(proxy) did not lead there: may it reach the server, and is that up?")
        }
    }

    /// The way itself knows best why nothing came of a connection.
    private var blockedSetback: RequestFailure? { door.takeFailure().map(absence) }

    private func absence(_ reason: String) -> RequestFailure {
        RequestFailure(error: .unreachable("\(server): \(reason)"), mayPass: true, isAbsence: true, isUnsent: true)
    }

    private func loss(_ reason: String) -> RequestFailure {
        RequestFailure(error: .unreachable("\(server): \(reason)"), mayPass: true, isSilence: true)
    }

    private func refusal(_ reason: String) -> RequestFailure {
        RequestFailure(error: .refused("\(server): \(reason)"), isUnsent: true)
    }

    private func setback(_ fault: HTTPError.TLSError) async -> RequestFailure {
        switch fault {
        case .otherName:
            let name = config.serverName ?? config.address?.host ?? server
            return refusal(
                "its certificate is not made out to \(name): write a name that it has into the kubeconfig, as server or as "
                    + "tls-server-name"
            )
        case .expired:
            guard let end = await endOfCertificate(), end < time.now else {
                return refusal("the certificate of its authority has expired: renew it on the control plane")
            }
            return refusal("its certificate expired at \(end): renew it on the control plane")
        case .notYetValid: return refusal("its certificate is not valid yet: is this machine's clock right?")
        case .unknownAuthority:
            return refusal("its certificate is not signed by the kubeconfig's certificate-authority: check that entry")
        case .identityRefused:
            return refusal("it did not accept our client certificate: renew it, and copy the new kubeconfig")
        case .otherProtocol:
            return refusal(
                "it does not speak TLS: is the port right, or should the kubeconfig's server begin with http:?"
            )
        case .brokenOff: return blockedSetback ?? brokenHandshake
        case .other(let reason): return refusal("TLS failed: \(reason)")
        }
    }

    /// A server that goes down or comes up does that, as does one with another protocol.
    private var brokenHandshake: RequestFailure {
        let line = "\(server): it broke off the TLS handshake: is it coming up just now, and is the port right?"
        return RequestFailure(error: .unreachable(line), mayPass: true, isUnsent: true)
    }
}
