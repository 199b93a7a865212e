extension KoreanFindingTranslations {
    /// The Korean texts of findings about the loss of data or of a quorum.
    static let losses: [String: String] = [
        "1 volume": "볼륨 1개", "… volumes": "볼륨 $1개", "1 virtual machine": "가상 머신 1개", "… virtual machines": "가상 머신 $1개",
        "has data that stays behind on its node": "데이터가 노드에 남겨집니다",
        "have data that stays behind on their nodes": "데이터가 노드에 남겨집니다",
        "… loses the data in …: an eviction deletes that volume": "$1: 축출하면 볼륨이 삭제되어 $2의 데이터를 잃습니다",
        "… keeps data in … on its node, and may start on a node without it":
            "$1: 노드의 $2에 데이터를 두는데, 그 데이터가 없는 노드에서 시작할 수 있습니다",
        "… has data of the image …, and would open it with …": "$1: $2 이미지의 데이터를 $3 이미지로 열게 됩니다",
        "the data of the claim … is lost with …: its volume … is on that node only":
            "$1 클레임의 데이터가 $2 노드와 함께 사라집니다. $3 볼륨은 그 노드에만 있습니다",
        "the retained data of the PersistentVolume … is lost with …": "퍼시스턴트볼륨 $1에 보존된 데이터가 $2 노드와 함께 사라집니다",
        "move the data to a persistent volume; or give it up with a waiver, or --delete-emptydir-data":
            "데이터를 퍼시스턴트 볼륨으로 옮기세요. 또는 예외 승인이나 --delete-emptydir-data로 데이터를 포기하세요",
        "move the data to a persistent volume, or pin the pod to its node; waive it if all nodes share the directory":
            "데이터를 퍼시스턴트 볼륨으로 옮기거나 파드를 노드에 고정하세요. 모든 노드가 그 디렉터리를 공유한다면 예외 승인하세요",
        "update the pod first, or write its present image into the template; or waive it":
            "먼저 파드를 업데이트하거나 현재 이미지를 템플릿에 적으세요. 또는 예외 승인하세요",
        "copy the data to another node first, or give it up with a waiver": "먼저 데이터를 다른 노드로 복사하거나, 예외 승인으로 포기하세요",
        "… is the only healthy one of … of …": "$1: $3의 $2 중 유일하게 정상입니다",
        "repair another replica first, or accept the outage with a waiver": "먼저 다른 레플리카를 복구하거나, 예외 승인으로 중단을 감수하세요",
        "only … of … members of … would stay healthy: if they vote, as those of etcd do, they lose their quorum":
            "$3: 멤버 $2개 중 $1개만 정상으로 남습니다. etcd처럼 투표하는 멤버라면 쿼럼을 잃습니다",
        "make all members healthy first, and keep them on different nodes; waive lost-majority if they need no quorum":
            "먼저 모든 멤버를 정상으로 만들고 서로 다른 노드에 두세요. 쿼럼이 필요 없다면 lost-majority를 예외 승인하세요",
        "… made with 1 replica: whether Longhorn allows the drain of its node was not checked":
            "$1: 레플리카 1개로 만들어졌습니다. Longhorn이 그 노드의 드레인을 허용하는지는 확인하지 않았습니다",
        "the evictionStrategy of …, such as that in …, was not read: without one, an eviction shuts a machine down":
            "$1($2 등)의 evictionStrategy를 읽지 못했습니다. 이 값이 없으면 축출할 때 가상 머신이 종료됩니다",
        "allow Evenkeel to list virtualmachineinstances (docs/rbac.yaml), or add them to the snapshot":
            "Evenkeel에 virtualmachineinstances list 권한을 부여하거나(docs/rbac.yaml) 스냅샷에 포함하세요",
        "its virtual machine has the evictionStrategy LiveMigrate, and cannot migrate: …":
            "가상 머신의 evictionStrategy가 LiveMigrate인데 마이그레이션할 수 없습니다: $1",
        "stop the virtual machine for the maintenance, or remove what prevents the migration":
            "유지보수 동안 가상 머신을 중지하거나, 마이그레이션을 막는 원인을 제거하세요",
        "KubeVirt shuts its virtual machine down, and no VirtualMachine starts it again":
            "KubeVirt가 가상 머신을 종료하며, 다시 시작할 VirtualMachine이 없습니다",
        "give the VirtualMachineInstance the evictionStrategy LiveMigrate, or waive it":
            "VirtualMachineInstance의 evictionStrategy를 LiveMigrate로 설정하거나 예외 승인하세요",
        ": it runs Evenkeel, which must go on to uncordon that node": ": 그 노드의 코든을 해제해야 할 Evenkeel이 이 파드에서 실행됩니다",
        "give it a volume that other nodes can attach, or maintain this node from outside the cluster":
            "다른 노드에서도 연결할 수 있는 볼륨을 사용하거나, 이 노드는 클러스터 밖에서 유지보수하세요",
    ]
}
