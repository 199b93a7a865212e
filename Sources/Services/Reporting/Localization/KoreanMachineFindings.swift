extension KoreanFindingTranslations {
    /// The Korean texts of findings about playbooks, and about the hosts on which the nodes run.
    static let machines: [String: String] = [
        "1 check": "검사 1개", "… checks": "검사 $1개", "1 requirement": "요구 사항 1개", "… requirements": "요구 사항 $1개",
        "of the playbook is not met": "플레이북의 조건이 충족되지 않습니다", "of the playbook are not met": "플레이북의 조건이 충족되지 않습니다",
        "of the machines has found something": "머신에서 문제를 찾았습니다",
        "of the machines have found something": "머신에서 문제를 찾았습니다",
        "of the machines could not be made": "머신에서 수행하지 못했습니다", "could not be made": "수행하지 못했습니다",
        "the playbook … is for …, not for …": "$1 플레이북은 $3이 아니라 $2용입니다",
        "the playbook … is for …, and no node shows that distribution": "$1 플레이북은 $2용인데 해당 배포판의 노드가 없습니다",
        "the playbook … is for …, and this cluster is …": "$1 플레이북은 $2용인데 이 클러스터는 $3입니다",
        "the playbook … is for …, and the node runs …": "$1 플레이북은 $2용인데 노드의 운영 체제는 $3입니다",
        "use the playbook that fits: --playbook …": "알맞은 플레이북을 사용하세요: --playbook $1",
        "use a playbook that is made for these nodes, or select other nodes": "이 노드에 맞는 플레이북을 사용하거나 다른 노드를 선택하세요",
        "files are missing: …": "파일이 없습니다: $1", "images are missing: …": "이미지가 없습니다: $1",
        "put them into a folder on this machine, and plan again with --input PACKAGES=FOLDER":
            "이 머신의 폴더에 넣고 --input PACKAGES=FOLDER로 다시 계획하세요",
        "copy them to the node, then plan again": "노드에 복사한 뒤 다시 계획하세요",
        "push them to the registry that the node uses, or import them on the node": "노드가 사용하는 레지스트리에 올리거나 노드에서 가져오세요",
    ]
}
