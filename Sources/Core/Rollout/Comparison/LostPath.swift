package import ClusterModel

/// A path that worked before a node's steps, and fails now.
package struct LostPath: Sendable {
    package var path: NetworkPath
    var source: NetworkPath.Source
    var answer: ConnectionAnswer

    package init(path: NetworkPath, source: NetworkPath.Source, answer: ConnectionAnswer) {
        (self.path, self.source, self.answer) = (path, source, answer)
    }

    /// Describes the losses in the user's words. Ports that fail in the same way share a sentence.
    static func texts(of losses: [LostPath], on node: String) -> [LocalizableMessage] {
        var (seen, texts) = (Set<LocalizableMessage>(), [LocalizableMessage]())
        for loss in losses {
            let alike = losses.filter { $0.isAlike(loss) }.compactMap(\.path.test.port)
            let text = loss.text(on: node, ports: Set(alike).sorted())
            if seen.insert(text).inserted { texts.append(text) }
        }
        return texts
    }

    private func isAlike(_ other: LostPath) -> Bool {
        source == other.source && path.destination == other.path.destination && answer.result == other.answer.result
            && path.test.kind == other.path.test.kind && path.test.host == other.path.test.host
    }

    private func text(on node: String, ports: [Int]) -> LocalizableMessage {
        let (test, from) = (path.test, origin(on: node))
        let to = path.destinationText(node: "\(node)")
        switch test.kind {
        case .tcp where path.destination == .node || path.destination == .probePod:
            let list = ports.map { "\($0)" }.joined(separator: ", ")
            if answer.result == .refused { return "port \(list) on \(to) refuses connections from \(from)" }
            return ports.count > 1
                ? "ports \(list) on \(to) are unreachable from \(from)"
                : "port \(list) on \(to) is unreachable from \(from)"
        case .tcp where path.lacksSourceNAT(answer):
            return "traffic from \(from) to \(to) is no longer masqueraded to the node's address"
        case .tcp: return "\(from) cannot reach \(to)"
        case .http:
            return
                "\(from) gets HTTP status \(answer.details.first ?? "") from \(to) instead of \(path.requiredDetail ?? "")"
        case .udp where answer.result == .open:
            return "traffic from \(from) to \(to) is now masqueraded, so pods do not see the client's address"
        case .udp, .arrival: return "UDP from \(from) does not reach port \(test.port ?? 0) on \(to)"
        case .packet: return "MTU-sized packets from \(from) do not reach \(to)"
        case .speed: return "the connection from \(from) to \(to) is much slower than before"
        case .loss: return "packets from \(from) to \(to) are being dropped"
        case .dns, .resolver:
            return "\(from) gets no valid response from DNS server \(answer.details.first ?? test.host)"
        case .dnsOverTCP:
            return "\(from) gets no response over TCP from DNS server \(answer.details.first ?? test.host)"
        case .name: return "\(from) cannot resolve \(test.name ?? "")"
        case .hostsFile: return "/etc/hosts maps a host name to an unreachable address, overriding DNS"
        case .image: return "\(from) cannot pull an image from \(path.registry ?? "")"
        case .kubeconfig: return "\(from) cannot access the Kubernetes API using \(test.name ?? "")"
        case .ownServer: return OwnServerRequest(test)?.failureText(of: test) ?? path.title
        case .podEnvironment: return test.name.flatMap(PodEnvironment.init)?.failureText ?? path.title
        case .logs: return "kubectl logs fails for pods on the node"
        case .stream: return "kubectl exec and port-forward fail for pods on the node"
        }
    }

    private func origin(on node: String) -> LocalizableMessage {
        switch source {
        case .machine(node): "the machine"
        case .machine(let other): "\(other)"
        case .operator: "the host running Evenkeel"
        case .apiServer: "the API server"
        case .probePod: "the probe pod"
        case .pod(let other, _): "a pod on \(other)"
        }
    }
}

extension NetworkPath {
    package var registry: String? { test.kind == .image ? test.name.map { String($0.prefix { $0 != "/" }) } : nil }

    /// The run reports this check as skipped if it cannot try the path.
    var check: SkippedCheck {
        if sources == [.apiServer] { return .kubeletRequests }
        return destination == .probePod ? .connectionsToPods : needsProbePod ? .connectionsFromPods : .connectionsInUse
    }

    package func lacksSourceNAT(_ answer: ConnectionAnswer) -> Bool {
        needsSourceNAT == true && answer.details.contains("untranslated")
    }

    /// What a waiver names, for example `connection/port/8000`.
    var code: String {
        switch (test.kind, destination) {
        case (.dns, _), (.dnsOverTCP, _), (.resolver, _): "connection/dns"
        case (.name, _): "connection/name/\(test.name ?? "")"
        case (.image, _): "connection/image/\(registry ?? "")"
        case (.packet, _): "connection/packet"
        case (.hostsFile, _): "connection/hosts-file"
        case (.speed, _): "connection/speed"
        case (.udp, .probePod): "connection/client-address"
        case (.loss, _): "connection/loss"
        case (.podEnvironment, _): "connection/new-pod/\(test.name ?? "")"
        case (.kubeconfig, _): "connection/kubeconfig\(test.name ?? "")"
        case (.ownServer, _): "connection/server/\(OwnServerRequest(test)?.rawValue ?? "")"
        case (.logs, _), (.stream, _): "connection/kubelet/\(test.kind.rawValue)"
        case (_, .probePod), (_, .pod): "connection/pods"
        case (_, .node): "connection/port/\(test.port ?? 0)"
        default: "connection/to/\(test.host)/\(test.port ?? 0)"
        }
    }

    /// Names the path as the subject of a sentence.
    package var title: LocalizableMessage {
        let to = destinationText(node: "the machine")
        switch test.kind {
        case .tcp where destination != .node && destination != .probePod, .http: return "the connection to \(to)"
        case .tcp, .udp, .arrival: return "port \(test.port ?? 0) on \(to)"
        case .packet: return "delivery of MTU-sized packets to \(to)"
        case .dns, .dnsOverTCP, .resolver, .name, .hostsFile: return "a DNS query"
        case .image: return "an image pull from \(registry ?? "")"
        case .speed, .loss, .kubeconfig, .ownServer, .logs, .stream, .podEnvironment: return "the check `\(code)`"
        }
    }

    fileprivate func destinationText(node: LocalizableMessage) -> LocalizableMessage {
        let address = (test.host.isIPv6 ? "[\(test.host)]" : test.host) + (test.port.map { ":\($0)" } ?? "")
        let name: LocalizableMessage =
            switch destination {
            case .node: node
            case .probePod: "the probe pod"
            case .api: "the API Service"
            case .service(let name): "Service \(name)"
            case .pod(let name, let node): "pod \(name) on \(node)"
            case .otherNode(let name): test.kind == .tcp ? "\(name) (\(address))" : "\(name)"
            case .other: "\(address)"
            }
        return test.host.isIPv6 && destination != .other ? "\(name) over IPv6" : name
    }
}
