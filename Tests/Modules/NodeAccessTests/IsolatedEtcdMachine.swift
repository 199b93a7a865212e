import Testing

/// Runs real etcd in its own network namespace, so that tests do not see each other's processes and ports.
enum IsolatedEtcdMachine {
    /// The folder of Kubespray's certificates. `member.pem` is self-signed and valid for all test addresses.
    static let certificates = "/etc/ssl/etcd/ssl"

    /// Creates the network namespace and runs `body`. Afterwards, stops all processes that `start` has started.
    static func isolate(_ machine: DisposableMachine, _ body: () async throws -> Void) async throws {
        try await machine.command(setUp)
        // Every script that Evenkeel sends runs in `sh`, so this wrapper moves them all into the namespace.
        let shell = #"exec nsenter --net=/run/network /bin/sh "$@""#
        try await machine.installFake(shell, for: "sh", in: machine.node.path("bin"))
        do { try await body() } catch { Issue.record(error) }
        try await machine.command("\(functions)\nstop")
    }

    private static let setUp = """
        touch /run/network /run/started
        unshare --net=/run/network sh -ec 'ip link set lo up; for n in 1 2 3; do ip address add 192.0.2.$n dev lo; done'
        mkdir -p \(certificates); cd \(certificates)
        openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=etcd \\
          -addext subjectAltName=IP:127.0.0.1,IP:::1,IP:192.0.2.1,IP:192.0.2.2,IP:192.0.2.3 \\
          -keyout member-key.pem -out member.pem 2>/dev/null
        ln -s "$(command -v etcd)" /usr/local/bin/elsewhere
        printf '#!/bin/sh\\nsleep 120\\n' >/usr/local/bin/kube-apiserver; chmod 755 /usr/local/bin/kube-apiserver
        """

    /// Shell functions for the tests. `elsewhere` is etcd under another name: it simulates a member whose process is
    /// not visible.
    static let functions = """
        pem=\(certificates)/member.pem key=\(certificates)/member-key.pem
        tls="--cert-file $pem --key-file=$key --client-cert-auth --trusted-ca-file $pem"
        start() { setsid timeout -s KILL 120 "$@" >/dev/null 2>&1 </dev/null & echo $! >>/run/started; }
        stop() {
            for id in $(cat /run/started); do
                kill -KILL "-$id" 2>/dev/null || continue
                while ps -o stat= -g "$id" | grep -q -v Z; do sleep 0.05; done
            done
            : >/run/started
        }
        ctl() { etcdctl --cacert $pem --cert $pem --key $key --command-timeout 1s --endpoints "$@"; }
        await() { for _ in $(seq 40); do if ctl "$1" put planet earth >/dev/null 2>&1; then return; fi; done; return 1; }
        serve() {
            program=$1 url=$2; shift 2
            start $program --data-dir /var/lib/etcd $tls --listen-client-urls $url --advertise-client-urls $url "$@"
            await $url
        }
        api_server() {
            start kube-apiserver --etcd-servers=$1 --etcd-cafile=$pem --etcd-certfile=$pem --etcd-keyfile=$key
            until pgrep -x -g $! kube-apiserver >/dev/null; do sleep 0.05; done
        }
        configure() {
            mkdir -p "${1%/*}"
            printf '%s\\n' "data-dir: /var/lib/etcd" "listen-client-urls: '$2' # for clients" "advertise-client-urls: $2" \\
              "enable-grpc-gateway: true" "client-transport-security:" "  cert-file: $pem" "  key-file: \\"$key\\"" \\
              "  client-cert-auth: true" "  trusted-ca-file: $pem" >"$1"
        }
        """

    /// Scripts that run etcd as different installers do. Each starts one member that has the key `planet`.
    static let installations = [
        "flags, IPv6 and another port": "serve etcd 'https://[::1]:12379'",
        "Kubespray's environment": """
        start env ETCD_DATA_DIR=/var/lib/etcd ETCD_CERT_FILE=$pem ETCD_KEY_FILE=$key ETCD_TRUSTED_CA_FILE=$pem \\
          ETCD_CLIENT_CERT_AUTH=true ETCD_LISTEN_CLIENT_URLS=https://192.0.2.1:2379 \\
          ETCD_ADVERTISE_CLIENT_URLS=https://192.0.2.1:2379 etcd
        await https://192.0.2.1:2379
        """,
        "a configuration file, with certificates that only its container has": """
        configure /etc/etcd.yaml https://127.0.0.1:2379
        sed -i 's,\(certificates),/mnt,' /etc/etcd.yaml
        start unshare --mount sh -ec 'mount --bind \(certificates) /mnt; exec etcd --config-file /etc/etcd.yaml'
        await https://127.0.0.1:2379
        """,
        "inside k3s, with a data folder of its own": """
        configure /data/server/db/etcd/config https://127.0.0.1:22379
        ln -s "$(command -v etcd)" /usr/local/bin/k3s-server
        cd /data/server; start k3s-server --config-file /data/server/db/etcd/config
        await https://127.0.0.1:22379
        """,
        "without the JSON gateway": "serve etcd https://127.0.0.1:2379 --enable-grpc-gateway=false",
        "beside an etcd for events": """
        start etcd --name events --data-dir /var/lib/events --listen-client-urls http://127.0.0.1:2379 \\
          --advertise-client-urls http://127.0.0.1:2379 --listen-peer-urls http://127.0.0.1:2382
        until etcdctl put planet mars >/dev/null 2>&1; do sleep 0.05; done
        serve etcd https://127.0.0.1:2479
        api_server https://127.0.0.1:2479
        """,
        "as a process that cannot be seen, with kubeadm's certificates": """
        mkdir -p /etc/kubernetes/pki/etcd; cd /etc/kubernetes/pki/etcd
        cp $pem ca.crt; cp $pem healthcheck-client.crt; cp $key healthcheck-client.key
        serve elsewhere 'https://[::1]:2379'
        """,
    ]
}

extension DisposableMachine {
    /// Runs a script that has the functions of ``IsolatedEtcdMachine``.
    @discardableResult
    func withEtcd(_ script: String) async throws -> String {
        try await command("\(IsolatedEtcdMachine.functions)\n\(script)")
    }

    /// Restores the snapshot with etcdctl, and returns the value of `planet` that a new etcd serves from it.
    func planet(in snapshot: String) async throws -> String {
        try await withEtcd(
            """
            stop; rm -rf /var/lib/restored
            etcdctl snapshot restore '\(snapshot)' --data-dir /var/lib/restored >/dev/null 2>&1
            start etcd --data-dir /var/lib/restored
            for _ in $(seq 10); do if etcdctl get planet --print-value-only 2>/dev/null; then break; fi; done
            """
        )
    }
}
