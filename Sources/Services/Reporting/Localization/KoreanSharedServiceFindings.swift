extension KoreanFindingTranslations {
    /// The Korean texts of findings about what other workloads need, such as DNS or a file server.
    static let sharedServices: [String: String] = [
        "will be down, and with them the DNS of the cluster": "중단되며, 클러스터의 DNS도 함께 중단됩니다",
        "will be down, and with it the DNS of the cluster": "중단되며, 클러스터의 DNS도 함께 중단됩니다",
        "will be down, and with it the requests from outside": "중단되며, 외부에서 오는 요청도 처리되지 않습니다",
        "will be down, and with them the requests from outside": "중단되며, 외부에서 오는 요청도 처리되지 않습니다",
        "will be down, and others pull their images from it": "중단되며, 다른 워크로드가 여기에서 이미지를 받습니다",
        "will be down, and others pull their images from them": "중단되며, 다른 워크로드가 여기에서 이미지를 받습니다",
        "will be down, and others mount its volumes": "중단되며, 다른 워크로드가 그 볼륨을 마운트하고 있습니다",
        "will be down, and others mount their volumes": "중단되며, 다른 워크로드가 그 볼륨을 마운트하고 있습니다",
        "has the only API server that some pods know": "일부 파드가 아는 유일한 API 서버가 있습니다",
        "have the only API servers that some pods know": "일부 파드가 아는 유일한 API 서버가 있습니다",
        "takes requests from outside until its node goes down": "노드가 내려갈 때까지 외부 요청을 받습니다",
        "take requests from outside until their nodes go down": "노드가 내려갈 때까지 외부 요청을 받습니다",
        "keeps copies of data that may not be in sync": "동기화되지 않았을 수 있는 데이터 복제본을 보관합니다",
        "keep copies of data that may not be in sync": "동기화되지 않았을 수 있는 데이터 복제본을 보관합니다",
        "while … is out, …": "$1 노드가 빠져 있는 동안($2)",
        "while … moves": "$1 파드가 옮겨지는 동안",
        "… is the only DNS server: …, no name resolves, which hits every workload":
            "$1: 유일한 DNS 서버입니다. $2 이름을 조회할 수 없어 모든 워크로드가 영향을 받습니다",
        "… is the only ingress controller: …, all requests from outside stop":
            "$1: 유일한 인그레스 컨트롤러입니다. $2 외부에서 오는 모든 요청이 중단됩니다",
        "… is an ingress controller: …, all requests from outside through it stop":
            "$1: 인그레스 컨트롤러입니다. $2 이를 거치는 모든 외부 요청이 중단됩니다",
        "… serves the registry …: …, no image can be pulled for …":
            "$1: $2 레지스트리를 제공합니다. $3 다음 워크로드의 이미지를 받을 수 없습니다: $4",
        "… serves the volumes of …: …, their pods on all nodes have no files":
            "$1: $2의 볼륨을 제공합니다. $3 모든 노드의 해당 파드가 파일을 쓸 수 없습니다",
        "… has no healthy pod, and … cannot move without it: the drain waits for it":
            "$1에 정상 파드가 없습니다. $2은(는) 이것 없이 옮길 수 없으므로 드레인이 기다립니다",
        "make … healthy first": "먼저 $1을(를) 정상 상태로 만드세요",
        "the pods of … reach the API only at …, and have no API while … is out…":
            "$1의 파드는 $2 주소로만 API에 접근하므로, $3 노드가 빠져 있는 동안 API를 쓸 수 없습니다$4",
        "; if they provide the network, it can fail in the whole cluster":
            ". 이 파드가 네트워크를 담당한다면 클러스터 전체의 네트워크가 중단될 수 있습니다",
        "give them an address that leads to all API servers, such as that of a load balancer, "
            + "in KUBERNETES_SERVICE_HOST or in their arguments":
            "`KUBERNETES_SERVICE_HOST` 또는 인자에 로드 밸런서처럼 모든 API 서버로 이어지는 주소를 지정하세요",
        "… keeps copies of data on …, so these leave one at a time; the plan cannot see when the copies are in sync again":
            "$1: $2에 데이터 복제본을 보관하므로 한 대씩 작업합니다. 복제본이 언제 다시 동기화되는지는 계획에서 알 수 없습니다",
        "add a gate to the settings that succeeds when they are: …": "동기화가 끝나면 성공하는 게이트를 설정에 추가하세요: $1",
        "… takes requests from outside on … until the node goes down: they then fail until the balancer notices":
            "$1: $2 노드가 내려갈 때까지 외부 요청을 받습니다. 그 뒤 로드 밸런서가 알아차릴 때까지 요청이 실패합니다",
        "let each node leave the balancer first: give the commands `out` and `in` under `balancer` in the settings…":
            "각 노드를 먼저 로드 밸런서에서 빼도록, 설정의 `balancer` 아래에 `out`과 `in` 명령을 지정하세요$1",
        "; here they can set and remove the node label …": ". 이 명령으로 노드 레이블 $1을(를) 붙이고 떼면 됩니다",
        "the balancer has no server for any of the nodes, and would still send requests to a node that is out":
            "로드 밸런서에 이 노드들에 해당하는 서버가 없어서, 빠진 노드에도 계속 요청을 보냅니다",
        "correct `balancer.servers`: `$HOST` is the name of the node": "`balancer.servers`를 고치세요. `$HOST`는 노드 이름입니다",
        "has the last working server in the load balancer": "로드 밸런서에서 마지막으로 동작하는 서버가 있습니다",
        "have the last working servers in the load balancer": "로드 밸런서에서 마지막으로 동작하는 서버가 있습니다",
        "… has the last working server of … in the load balancer: …":
            "로드 밸런서의 $2 백엔드에서 마지막으로 동작하는 서버가 $1 노드에 있습니다: $3",
        "bring one of these servers UP in the load balancer, and plan again: …":
            "로드 밸런서에서 다음 서버 중 하나를 UP 상태로 만든 뒤 다시 계획하세요: $1",
        "the state of the servers in the load balancer is unknown: …": "로드 밸런서의 서버 상태를 알 수 없습니다: $1",
        "make HAProxy answer at the socket in `balancer.haproxy`, and plan again":
            "`balancer.haproxy`의 소켓에서 HAProxy가 응답하게 한 뒤 다시 계획하세요",
        "which registries are behind an Ingress": "인그레스 뒤에 있는 레지스트리",
    ]
}
