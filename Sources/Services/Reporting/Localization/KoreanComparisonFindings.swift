extension KoreanFindingTranslations {
    /// The Korean texts of findings about what a run will not compare.
    static let comparisons: [String: String] = [
        "a run will not compare pod start and connections from pods: the probe pod is refused: …":
            "프로브 파드가 거부되어, 실행할 때 파드 시작과 파드에서 나가는 연결을 비교하지 않습니다: $1",
        "apply docs/rbac.yaml, and let your policies and quotas admit pods in the namespace evenkeel-probe":
            "docs/rbac.yaml을 적용하고, 정책과 쿼터가 evenkeel-probe 네임스페이스의 파드를 허용하게 하세요",
        "you may not create the probe pod, with which a run compares pod start and connections from pods":
            "프로브 파드를 만들 권한이 없습니다. 실행할 때 이 파드로 파드 시작과 파드에서 나가는 연결을 비교합니다",
        "you may not use pods/log and pods/portforward of the probe pod, with which a run compares kubectl logs and exec":
            "프로브 파드의 pods/log와 pods/portforward 권한이 없습니다. 실행할 때 이 권한으로 kubectl logs와 exec를 비교합니다",
        "nothing, if the user of the run has the rights of the present docs/rbac.yaml":
            "실행하는 사용자에게 현재 docs/rbac.yaml의 권한이 있다면 조치할 필요가 없습니다",
        "add `probes` to the settings, so that a run tests your services": "실행할 때 서비스를 검사하도록 설정에 `probes`를 추가하세요",
        "a run will not compare machines and connections: the playbook does not log in to the nodes":
            "플레이북이 노드에 로그인하지 않으므로, 실행할 때 머신과 연결을 비교하지 않습니다",
        "a run will not compare connections on this kind of cluster": "이 종류의 클러스터에서는 실행할 때 연결을 비교하지 않습니다",
        "a run will not compare connections: policy.checkConnections is false":
            "policy.checkConnections 값이 false이므로, 실행할 때 연결을 비교하지 않습니다",
        "set it to true, unless your site forbids these tests": "사이트에서 이 검사를 금지하지 않는다면 true로 설정하세요",
        "a run will compare the connections of hosts, but not those of containers":
            "실행할 때 호스트의 연결은 비교하지만, 컨테이너의 연결은 비교하지 않습니다",
        "without root, a run will not compare connections from pods, or those in use":
            "root 권한이 없으면, 실행할 때 파드에서 나가는 연결과 사용 중인 연결을 비교하지 않습니다",
        "log in as root, or give a step `become: true`": "root로 로그인하거나, 단계 하나에 `become: true`를 지정하세요",
        "log in as root, or set `ssh.become: sudo`": "root로 로그인하거나, `ssh.become: sudo`로 설정하세요",
    ]
}
