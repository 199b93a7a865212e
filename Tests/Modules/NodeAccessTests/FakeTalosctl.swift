/// A fake talosctl. Its output has the form of the real talosctl 1.12.
///
/// Each node is a folder in /talos, named by its address. It has one file with the image of each component.
enum FakeTalosctl {
    /// Creates three control-plane nodes. The first is `node-1`, at 10.0.0.1.
    static let cluster = """
        for n in 1 2 3; do
            mkdir -p /talos/10.0.0.$n; cd /talos/10.0.0.$n
            for name in apiserver controller-manager scheduler proxy; do
                echo mirror:5000/kube-$name:v1.34.3 >kube-$name
            done
            echo mirror:5000/kubelet:v1.34.3-slim >kubelet
            echo node-$n >name; echo v1.12.6 >version; echo true >healthy; echo \(schematic) >schematic
            echo '    kind: KubeletConfiguration' >config
        done
        cd /talos; echo v1.12.6 >client; echo 10.0.0.1 10.0.0.2 10.0.0.3 >members; : >alarms; : >help
        """

    static let schematic = String(repeating: "ab", count: 32)

    static let script = #"""
        all=$* node=$(echo "$*" | sed -n 's/.*--nodes \([^ ]*\).*/\1/p')
        option() { echo "$all" | sed "s/.* $1 \([^ ]*\).*/\1/"; }
        log() { echo "$all" >>/var/log/calls; }
        cd "/talos/$node" 2>/dev/null || { echo 'rpc error: code = Unavailable' >&2; exit 1; }
        case $all in
        'config info') printf 'Nodes:               not defined\nEndpoints:           [fd00::9]:50000, 10.0.0.2:50000\n' ;;
        'version --client --short') printf 'Client:\nTalos %s\n' "$(cat client)" ;;
        version*) printf 'Client:\n\tTag:         v1.1.1\nServer:\n\tTag:         %s\n' "$(cat version)" ;;
        'get Nodenames.'*) cat name ;;
        'get Services.'*) cat healthy ;;
        'get ExtensionStatuses.'*) echo v0.2.0; cat schematic ;;
        'get MachineConfigs.'*) cat config ;;
        get*nabled}) echo true ;;
        'get BootstrapManifestsConfigs.'*) cat kube-proxy ;;
        'get StaticPodStatuses.'*) pod=${3#*/}; cat "${pod%-node-*}"; test -e /fail/pod && echo false || echo true ;;
        get*image}) cat "$3" ;;
        'etcd members'*)
            echo 'NODE   ID   HOSTNAME   PEER URLS   CLIENT URLS   LEARNER'
            for each in $(cat ../members); do echo "$node   01   x   https://$each:2380   https://$each:2379   false"; done ;;
        'etcd status'*) printf 'NODE   MEMBER   LEADER\n%s   0000000000000001   0000000000000002   7\n' "$node" ;;
        'etcd alarm list'*) cat ../alarms ;;
        'etcd snapshot'*) log; echo data >"$3" ;;
        patch*--dry-run) test ! -e /fail/config || { echo 'rpc error: not valid' >&2; exit 1; }; echo 'key: hunter2' ;;
        patch*)
            image=$(option --patch | sed 's/.*"image":"\([^"]*\).*/\1/'); name=${image##*/}
            option --patch >>/var/log/calls; echo "$image" >"${name%:*}" ;;
        'image pull'* | upgrade-k8s*) log ;;
        'upgrade --help') cat help ;;
        upgrade*) log; test -e /fail/boot || option --image | sed 's/.*://' >version ;;
        *) exit 9 ;;
        esac
        """#
}
