// Real members of etcd behind the doors of kubeadm, k3s and RKE2, with certificates, on machines that are thrown away.
import Etcd
import Foundation
import TestSupport
import Testing

@testable import NodeAccess

@Suite(.enabled(if: PracticeMachine.isPossible), .serialized)
struct EtcdDoorTests {
    /// On the machine itself its member is at 127.0.0.1, which this one shares with others.
    private static let address = "127.0.81.1"

    /// A member at `port`, with the certificates where the distribution has them.
    private static func member(in folder: String, _ authority: String, _ own: String, port: Int) -> String {
        """
        mkdir -p \(folder); cd \(folder)
        openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=etcd -addext subjectAltName=IP:\(address) \\
          -keyout \(own).key -out \(own).crt 2>/dev/null
        cp \(own).crt \(authority)
        client=https://\(address):\(port) peer=http://\(address):2380
        start etcd --name cp-1 --data-dir /var/lib/etcd --initial-cluster cp-1=$peer --cert-file $PWD/\(own).crt \\
          --key-file $PWD/\(own).key --client-cert-auth --trusted-ca-file $PWD/\(authority) --listen-client-urls $client \\
          --advertise-client-urls $client --listen-peer-urls $peer --initial-advertise-peer-urls $peer
        for attempt in $(seq 1 300); do
          /usr/bin/curl --silent --cacert \(authority) --cert \(own).crt --key \(own).key --data '{"key":"AA=="}' \\
            "$client/v3/kv/range" | grep -q header && break
          sleep 0.1
        done
        """
    }

    private static let start =
        #"start() { setsid timeout 60 "$@" >/dev/null 2>&1 </dev/null & echo $! >>/run/started; }"#
    private static let stop =
        "for id in $(cat /run/started); do kill $id; while test -e /proc/$id/cwd; do sleep 0.05; done; done; rm /run/started"

    private static let k3s = "/var/lib/rancher/k3s/server/tls/etcd"
    private static let rke2 = "/var/lib/rancher/rke2/server/tls/etcd"

    /// Answers, but not in JSON, like the port for gRPC.
    private static let otherDoor =
        "cd \(k3s); start openssl s_server -rev -accept \(address):2379 -cert client.crt -key client.key; sleep 0.5"

    private func ask(_ machine: PracticeMachine, after script: String) async throws -> EtcdAnswer {
        try await machine.standIn(curl(replacing: "//127.0.0.1:", with: "//\(Self.address):"), for: "curl")
        try await machine.command("\(Self.start)\n\(script)")
        return try await EtcdDoor.ask(machine.node.target, over: machine.shell, timeout: .seconds(30))
    }

    @Test(arguments: [
        ("kubeadm", member(in: "/etc/kubernetes/pki/etcd", "ca.crt", "healthcheck-client", port: 2379)),
        ("k3s", "\(member(in: k3s, "server-ca.crt", "client", port: 2382))\n\(otherDoor)"),
        ("an old RKE2", member(in: rke2, "server-ca.crt", "client", port: 2379)),
    ])
    func `etcd is asked at the port that answers in JSON, another is the wrong door, and a closed one has no etcd`(
        distribution: String,
        setUp: String
    ) async throws {
        try await PracticeMachine.run("node-replace") { machine in
            let running = try await ask(machine, after: setUp)
            let closed = try await ask(machine, after: Self.stop)
            guard case .report(let report) = running, case .none = closed else {
                throw SSHServer.Failure(reason: "\(running), then \(closed)")
            }
            #expect(report.members.map(\.name) == ["cp-1"] && report.leader == report.id)
            guard distribution == "k3s" else { return }
            let wrong = try await ask(machine, after: Self.otherDoor)
            try await machine.command(Self.stop)
            guard case .failed(let why) = wrong else { throw SSHServer.Failure(reason: "\(wrong)") }
            #expect(why.hasPrefix("port 2379 does not answer as etcd does"), "\(why)")
        }
    }
}

/// A `curl` that finds a member at its own address, which on the machine itself is 127.0.0.1.
func curl(replacing usual: String, with own: String) -> String {
    """
    for word do shift; set -- "$@" "$(printf %s "$word" | sed 's,\(usual),\(own),')"; done
    exec /usr/bin/curl "$@"
    """
}
