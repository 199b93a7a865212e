import Config

/// A kubeadm control-plane node in its own network namespace. Certificates, TLS, iptables and etcd are real. kubeadm,
/// kubectl and the servers of Kubernetes are fakes.
enum FakeControlPlaneNode {
    /// Kubespray's folder, which is not the default of kubeadm.
    static let pki = "/etc/kubernetes/ssl"

    /// `sign NAME CA DAYS` writes a new key and certificate. `embed NAME DAYS` does that for a kubeconfig.
    static let functions = """
        pki=\(pki)
        new_key="-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"
        authority() { openssl req -x509 $new_key -days $2 -subj /CN=$(basename $1) -keyout $pki/$1.key -out $pki/$1.crt; }
        sign() {
            openssl req -x509 $new_key -days $3 -subj /CN=leaf -CA $pki/$2.crt -CAkey $pki/$2.key \\
              -addext subjectAltName=IP:127.0.0.1 -keyout $pki/$1.key -out $pki/$1.crt
        }
        embed() {
            sign ../new ca $2
            echo "    client-certificate-data: $(base64 -w 0 $pki/../new.crt)" >/etc/kubernetes/$1.conf
        }
        sign_all() {
            sign apiserver ca $1; sign front-proxy-client front-proxy-ca $1; sign etcd/server etcd/ca $1
            for name in admin super-admin controller-manager scheduler; do embed $name $1; done
        }
        """

    /// Like the real kubeadm, it needs `--cert-dir` for this folder. The preflight renews copies in another folder.
    private static let kubeadm = """
        \(functions)
        case "$*" in
        "certs renew all --cert-dir $pki") echo "kubeadm renews" >>/var/log/calls; sign_all 365 2>/dev/null ;;
        "certs renew "*evenkeel*) ;;
        "certs check-expiration --cert-dir $pki")
            echo 'CERTIFICATE   EXPIRES   RESIDUAL TIME   CERTIFICATE AUTHORITY   EXTERNALLY MANAGED'
            printf '%s   Jan 02, 2027 15:04 UTC   20d   ca   no\\n' admin.conf apiserver controller-manager.conf \\
              etcd-server front-proxy-client scheduler.conf super-admin.conf
            printf '%s\\n' '!MISSING! etcd-peer' '' 'CERTIFICATE AUTHORITY   EXPIRES' 'ca   Jan 02, 2036 15:04 UTC   9y   no' ;;
        *) exit 1 ;;
        esac
        """

    private static let kubectl = """
        case "$*" in
        *scheduler.conf*) test ! -e /fail/scheduler ;;
        */readyz) openssl s_client -connect 127.0.0.1:6443 </dev/null 2>/dev/null | grep -q 'BEGIN CERT' ;;
        esac
        """

    /// Reads its certificate only at its start. At its end, it notes whether the firewall refuses its port.
    private static let server = """
        port=${1#*=} name=${0##*/}
        openssl s_server -www -accept $port -cert \(pki)/apiserver.crt -key \(pki)/apiserver.key &
        finish() {
            kill $!; wait
            echo "$name ends$(iptables -S INPUT | grep -q "dport $port" && echo ' behind the firewall')" >>/var/log/calls
            exit
        }
        trap finish TERM
        wait
        """

    /// Starts etcd. With `/etc/copied`, etcd sees only copies of its certificates, which a renewal does not change.
    private static let etcd = """
        if test -e /etc/copied; then cp -r \(pki)/etcd /run/etcd-$$; mount --bind /run/etcd-$$ \(pki)/etcd; fi
        exec etcd --data-dir /var/lib/etcd --cert-file \(pki)/etcd/server.crt --key-file \(pki)/etcd/server.key \\
          --trusted-ca-file \(pki)/etcd/ca.crt --listen-client-urls https://127.0.0.1:2379 \\
          --advertise-client-urls https://127.0.0.1:2379
        """

    /// Each loop restarts a server, as the kubelet does.
    private static let start = """
        mkdir -p $pki/etcd /etc/kubernetes/manifests
        { for name in ca front-proxy-ca etcd/ca; do authority $name 3650; done; sign_all 20; } 2>/dev/null
        for name in kube-apiserver kube-controller-manager kube-scheduler etcd; do
            echo 'kind: Pod' >/etc/kubernetes/manifests/$name.yaml
        done
        keep() { start /bin/sh -c 'while :; do "$@"; done' loop "$@"; }
        keep unshare --mount start-etcd
        keep kube-apiserver --secure-port=6443 --tls-cert-file=$pki/apiserver.crt --client-ca-file=$pki/ca.crt
        keep kube-controller-manager --secure-port=10257
        keep kube-scheduler --secure-port=10259 --config=/etc/kubernetes/scheduler.yaml
        touch /etc/kubernetes/scheduler.yaml
        for port in 2379 6443 10257 10259; do
            until openssl s_client -connect 127.0.0.1:$port </dev/null 2>/dev/null | grep -q 'BEGIN CERT'; do sleep 1; done
        done
        """

    /// - Parameter setUp: shell lines that run before the servers start.
    static func run(after setUp: String = "", _ body: (DisposableMachine) async throws -> Void) async throws {
        try await DisposableMachine.run("kubeadm-renew-certificates", as: .controlPlane) { machine in
            try await IsolatedEtcdMachine.isolate(machine) {
                try await machine.installFake(kubeadm, for: "kubeadm", in: "/opt/bin")
                try await machine.installFake(kubectl, for: "kubectl")
                try await machine.installFake(etcd, for: "start-etcd")
                try await machine.installFake("exec /bin/sleep 0.3", for: "sleep")
                for name in ["kube-apiserver", "kube-controller-manager", "kube-scheduler"] {
                    try await machine.installFake(server, for: name)
                }
                try await machine.command(
                    [IsolatedEtcdMachine.functions, functions, setUp, start].joined(separator: "\n")
                )
                try await body(machine)
            }
        }
    }
}
