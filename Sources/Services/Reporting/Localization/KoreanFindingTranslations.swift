/// The Korean texts of a plan's findings, keyed by message `id`. In an `id`, each `…` is a placeholder for a value. The
/// Korean text refers to these values as `$1`, `$2` and so on.
enum KoreanFindingTranslations {
    static let translations: [String: String] = [
        counts, headlines, budgets, pods, operators, scheduling, volumes, jobs, nodes, versions, sources,
        KoreanChangeRequestTranslations.translations,
        schedulingAdvice, KoreanAdviceTranslations.translations,
        budgetAdvice, sharedServices,
        podAdvice, nodeAdvice, connectors, machines, images, comparisons, losses,
    ].reduce(into: [:]) { all, part in all.merge(part) { $1 } }

    /// The Korean texts for nouns with a number, such as a number of pods.
    private static let counts: [String: String] = [
        "1 pod": "파드 1개", "… pods": "파드 $1개", "1 other pod": "다른 파드 1개", "… other pods": "다른 파드 $1개",
        "1 unready pod": "준비되지 않은 파드 1개", "… unready pods": "준비되지 않은 파드 $1개", "1 Job pod": "Job 파드 1개",
        "… Job pods": "Job 파드 $1개", "1 pod group": "파드 그룹 1개", "… pod groups": "파드 그룹 $1개", "1 workload": "워크로드 1개",
        "… workloads": "워크로드 $1개", "1 StatefulSet": "StatefulSet 1개", "… StatefulSets": "StatefulSet $1개",
        "1 PDB": "PDB 1개",
        "… PDBs": "PDB $1개", "1 PDB pair": "PDB 쌍 1개", "… PDB pairs": "PDB 쌍 $1개", "1 node": "노드 1대",
        "… nodes": "노드 $1대",
        "1 other node": "다른 노드 1대", "… other nodes": "다른 노드 $1대", "1 control-plane node": "컨트롤 플레인 노드 1대",
        "… control-plane nodes": "컨트롤 플레인 노드 $1대", "1 etcd node": "etcd 노드 1대", "… etcd nodes": "etcd 노드 $1대",
        "1 pool": "풀 1개",
        "… pools": "풀 $1개", "1 scheduler": "스케줄러 1개", "… schedulers": "스케줄러 $1개", "1 scheduling gate": "스케줄링 게이트 1개",
        "… scheduling gates": "스케줄링 게이트 $1개", "1 field": "필드 1개", "… fields": "필드 $1개", "1 name": "이름 1개",
        "… names": "이름 $1개",
        "1 version": "버전 1개", "… versions": "버전 $1개", "1 API version": "API 버전 1개", "… API versions": "API 버전 $1개",
        "1 add-on": "애드온 1개", "… add-ons": "애드온 $1개", "1 volume type": "볼륨 유형 1개", "… volume types": "볼륨 유형 $1개",
        "1 object kind": "오브젝트 종류 1개", "… object kinds": "오브젝트 종류 $1개", "1 object": "오브젝트 1개", "… objects": "오브젝트 $1개",
        "1 waiver": "예외 승인 1건", "… waivers": "예외 승인 $1건", "1 selection": "선택 항목 1개", "… selections": "선택 항목 $1개",
        "1 finding": "확인 사항 1건", "… findings": "확인 사항 $1건", "1 eviction": "축출 1회", "… evictions": "축출 $1회",
        "1 more failure": "실패 1회", "… more failures": "실패 $1회", "1 other": "1개", "… others": "$1개", "nodes": "노드",
        "pods": "파드",
    ]

    /// The Korean headlines for groups of findings. Each headline is printed after a count, such as `파드 2개: ` ("2 pods:
    /// ").
    private static let headlines: [String: String] = [
        "will start from the beginning": "작업을 처음부터 다시 시작합니다",
        "may take the API down while it is out": "서비스에서 빠진 동안 API가 중단될 수 있습니다",
        "may take the API down while they are out": "서비스에서 빠진 동안 API가 중단될 수 있습니다",
        "will be away until its own node is back": "원래 노드가 복귀할 때까지 실행되지 않습니다",
        "will be away until their own nodes are back": "원래 노드가 복귀할 때까지 실행되지 않습니다",
        "will be down until its node is back": "노드가 복귀할 때까지 중단됩니다",
        "will be down until their nodes are back": "노드가 복귀할 때까지 중단됩니다",
        "cannot be kept on a single node": "노드가 한 대뿐이어서 지킬 수 없습니다",
        "never allows an eviction": "축출을 전혀 허용하지 않습니다",
        "never allow an eviction": "축출을 전혀 허용하지 않습니다", "allows no eviction now": "지금은 축출을 허용하지 않습니다",
        "allow no eviction now": "지금은 축출을 허용하지 않습니다", "has no valid status": "유효한 상태 정보가 없습니다",
        "have no valid status": "유효한 상태 정보가 없습니다", "waits for pods that are not ready": "준비되지 않은 파드를 기다립니다",
        "wait for pods that are not ready": "준비되지 않은 파드를 기다립니다",
        "selects the same pods, which blocks them": "같은 파드를 선택하여 축출을 막습니다",
        "select the same pods, which blocks them": "같은 파드를 선택하여 축출을 막습니다", "selects no pod": "선택하는 파드가 없습니다",
        "select no pod": "선택하는 파드가 없습니다",
        "will be down for a short time, because its PDB lets all pods leave at once": "PDB가 모든 파드를 한꺼번에 내보내므로 잠시 중단됩니다",
        "will be down for a short time, because their PDBs let all pods leave at once":
            "PDB가 모든 파드를 한꺼번에 내보내므로 잠시 중단됩니다",
        "may lose its majority": "과반수를 잃을 수 있습니다", "may lose their majority": "과반수를 잃을 수 있습니다",
        "is lifted by its operator": "오퍼레이터가 해제합니다", "are lifted by their operators": "오퍼레이터가 해제합니다",
        "can only move together with others, which the PDBs forbid": "다른 파드와 함께 옮겨야 하는데 PDB가 허용하지 않습니다",
        "has no controller: nothing recreates it": "컨트롤러가 없어서 다시 만들어지지 않습니다",
        "have no controller: nothing recreates them": "컨트롤러가 없어서 다시 만들어지지 않습니다",
        "may come back to the node that it left": "떠난 노드로 되돌아올 수 있습니다",
        "may come back to the nodes that they left": "떠난 노드로 되돌아올 수 있습니다", "must not be evicted now": "지금은 축출하면 안 됩니다",
        "may take longer to stop than a drain may last": "종료가 드레인 제한 시간보다 오래 걸릴 수 있습니다",
        "may not be recreated: Evenkeel does not know the controller": "Evenkeel이 모르는 컨트롤러여서 다시 만들어지지 않을 수 있습니다",
        "will be down for a short time, because it has 1 replica": "레플리카가 1개뿐이어서 잠시 중단됩니다",
        "will be down for a short time, because they have 1 replica": "레플리카가 1개뿐이어서 잠시 중단됩니다",
        "has a broken pod, and a healthy one has to move": "고장 난 파드가 있는데 정상 파드를 옮겨야 합니다",
        "have broken pods, and healthy ones have to move": "고장 난 파드가 있는데 정상 파드를 옮겨야 합니다",
        "alone answers a webhook that must not fail": "반드시 응답해야 하는 웹훅을 혼자 처리합니다",
        "alone answer webhooks that must not fail": "반드시 응답해야 하는 웹훅을 혼자 처리합니다",
        "will come back sealed, unless auto-unseal is set up": "자동 봉인 해제를 설정하지 않았다면 봉인된 채로 돌아옵니다",
        "will lose emptyDir data": "emptyDir 데이터를 잃습니다",
        "has work that ends, and must not be evicted, as --jobs says": "끝나는 작업이므로 --jobs 설정에 따라 축출하지 않습니다",
        "have work that ends, and must not be evicted, as --jobs says": "끝나는 작업이므로 --jobs 설정에 따라 축출하지 않습니다",
        "may stop as a whole": "그룹 전체가 멈출 수 있습니다", "will update pods that move": "옮기는 파드를 업데이트합니다",
        "may start on a node that cannot run it": "실행할 수 없는 노드에서 시작될 수 있습니다",
        "may start on nodes that cannot run them": "실행할 수 없는 노드에서 시작될 수 있습니다",
        "waits for a node already": "이미 노드를 기다리고 있습니다",
        "wait for a node already": "이미 노드를 기다리고 있습니다",
        "may take the room of pods with a lower priority": "우선순위가 낮은 파드의 자리를 차지할 수 있습니다",
        "has rules that Evenkeel does not know": "Evenkeel이 모르는 규칙을 따릅니다",
        "have rules that Evenkeel does not know": "Evenkeel이 모르는 규칙을 따릅니다",
        "is new to this version of Evenkeel": "이 버전의 Evenkeel이 모르는 항목입니다",
        "are new to this version of Evenkeel": "이 버전의 Evenkeel이 모르는 항목입니다",
        "would keep new pods Pending": "새 파드를 Pending 상태로 붙잡아 둡니다",
        "claims devices that Evenkeel cannot count": "Evenkeel이 셀 수 없는 장치를 요청합니다",
        "claim devices that Evenkeel cannot count": "Evenkeel이 셀 수 없는 장치를 요청합니다",
        "fits on no other node": "다른 노드에 들어갈 자리가 없습니다",
        "fit on no other node": "다른 노드에 들어갈 자리가 없습니다", "can run on no other node": "다른 노드에서 실행할 수 없습니다",
        "needs pods beside it that no other node has": "함께 있어야 하는 파드가 다른 노드에 없습니다",
        "need pods beside them that no other node has": "함께 있어야 하는 파드가 다른 노드에 없습니다",
        "must not run beside pods that all other nodes have": "다른 모든 노드에 함께 있으면 안 되는 파드가 있습니다",
        "would break its topology spread on every other node": "다른 모든 노드에서 토폴로지 분배 규칙에 어긋납니다",
        "would break their topology spread on every other node": "다른 모든 노드에서 토폴로지 분배 규칙에 어긋납니다",
        "has a volume that no other node can use": "다른 노드에서 쓸 수 없는 볼륨이 있습니다",
        "have volumes that no other node can use": "다른 노드에서 쓸 수 없는 볼륨이 있습니다",
        "needs a host port that all other nodes use": "필요한 호스트 포트를 다른 모든 노드가 이미 쓰고 있습니다",
        "need host ports that all other nodes use": "필요한 호스트 포트를 다른 모든 노드가 이미 쓰고 있습니다",
        "was cordoned by somebody else": "다른 사람이 코든했습니다", "were cordoned by somebody else": "다른 사람이 코든했습니다",
        "is needed by another tool or person": "다른 도구나 사람이 사용 중입니다",
        "are needed by other tools or people": "다른 도구나 사람이 사용 중입니다",
        "is not Ready": "Ready가 아닙니다", "are not Ready": "Ready가 아닙니다",
        "cannot be upgraded yet: the versions would be too far apart": "버전 차이가 너무 커져서 아직 업그레이드할 수 없습니다",
        "cannot leave: too few others are healthy": "정상인 다른 노드가 부족해서 서비스에서 뺄 수 없습니다",
        "waits for the control plane": "컨트롤 플레인을 기다립니다", "wait for the control plane": "컨트롤 플레인을 기다립니다",
        "has an address that volumes or Services need": "볼륨이나 Service가 쓰는 주소가 있습니다",
        "have addresses that volumes or Services need": "볼륨이나 Service가 쓰는 주소가 있습니다",
        "has this version already": "이미 이 버전입니다",
        "have this version already": "이미 이 버전입니다", "needs a change before the upgrade": "업그레이드 전에 변경이 필요합니다",
        "need a change before the upgrade": "업그레이드 전에 변경이 필요합니다", "is not a node of the cluster": "클러스터에 없는 노드입니다",
        "are not nodes of the cluster": "클러스터에 없는 노드입니다", "runs Windows and is left out": "Windows 노드여서 제외합니다",
        "run Windows and are left out": "Windows 노드여서 제외합니다",
        "has no nodes, so its limit has no effect": "노드가 없어서 제한이 적용되지 않습니다",
        "have no nodes, so their limits have no effect": "노드가 없어서 제한이 적용되지 않습니다", "has no patch number": "패치 번호가 없습니다",
        "have no patch number": "패치 번호가 없습니다", "is too old for the new version": "새 버전을 지원하기에는 너무 오래되었습니다",
        "are too old for the new version": "새 버전을 지원하기에는 너무 오래되었습니다",
        "in use will be gone after the upgrade": "사용 중이지만 업그레이드 뒤에는 없어집니다",
        "in use will not work after the upgrade": "사용 중이지만 업그레이드 뒤에는 작동하지 않습니다",
        "is missing in the snapshot": "스냅샷에 없습니다",
        "are missing in the snapshot": "스냅샷에 없습니다", "in the snapshot cannot be right": "스냅샷에 있는 내용이 올바르지 않습니다",
        "has no effect": "적용되지 않습니다", "have no effect": "적용되지 않습니다", "has nothing to do": "할 일이 없습니다",
        "have nothing to do": "할 일이 없습니다", "of …": "규칙: $1",
    ]

    /// Findings about PDBs and their pods.
    private static let budgets: [String: String] = [
        "… has … of … …s healthy, as … is not Ready: its healthy ones leave one at a time all the same":
            "$1: 정상 $4 수가 $3개 중 $2개입니다. $5 항목이 Ready가 아니지만, 정상인 것은 그래도 하나씩 내보냅니다",
        "the volume of claim … was": "$1 클레임의 볼륨", "… volumes, such as that of claim …, were": "볼륨 $1개(예: $2 클레임의 볼륨)",
        "budget … allows no eviction, and belongs to …, which ……": "PDB $1: 축출을 허용하지 않지만 $2에서 관리합니다. $3$4",
        "; but no pod of … is in the cluster": ". 그런데 클러스터에 $1 파드가 없습니다",
        "nothing, if … runs outside; otherwise install it again: the drain would wait in vain":
            "$1 오퍼레이터가 클러스터 밖에서 실행 중이면 조치할 필요가 없습니다. 아니면 다시 설치하세요. 그러지 않으면 드레인이 끝나지 않습니다",
        "the default … of …… …": "$2의 기본 $1 $4",
        "has not been counted as it stands, and then allows nothing": "아직 집계되지 않아서 축출을 허용하지 않습니다",
        "allows no eviction, and … changes that only once … is healthy":
            "축출을 허용하지 않습니다. $1에서 관리하며, $2 파드가 정상이 되어야 해제합니다",
        "allows no eviction, and …, which would change that, is not at work: …":
            "축출을 허용하지 않습니다. 이를 해제할 $1 프로그램이 작동하지 않습니다. 원인: $2",
        "allows no eviction now, and belongs to …, which …": "지금은 축출을 허용하지 않습니다. $1에서 관리합니다. $2",
        "allows … evictions now by its status": "현재 상태로는 축출을 $1개까지 허용합니다",
        "wants … healthy of … and has …, so not even the … may go":
            "파드 $2개 중 $1개가 정상이어야 하는데 지금은 $3개뿐이어서, $4조차 내보낼 수 없습니다",
        "wants … healthy of … and has …, so none may go now": "파드 $2개 중 $1개가 정상이어야 하는데 지금은 $3개뿐이어서, 아무것도 내보낼 수 없습니다",
        "needs to know how many pods a … wants, which that kind does not say: the API server refuses every eviction":
            "$1 오브젝트가 원하는 파드 수를 알아야 하는데 이 종류에는 그 값이 없습니다. 그래서 API 서버가 모든 축출을 거부합니다",
        "allows no eviction, as its virtual machine cannot be migrated: the access mode of its claim … is not ReadWriteMany":
            "$1 클레임의 접근 모드가 ReadWriteMany가 아니어서 가상 머신을 마이그레이션할 수 없으므로, 축출을 허용하지 않습니다",
        "… cannot be kept: … is the only node, so … of it must be down, and it allows …":
            "$1: 지킬 수 없습니다. 노드가 $2 한 대뿐이어서 $3가 함께 중단되어야 하는데, 허용되는 수는 $4개입니다",
        "accept the outage with a waiver for this PDB, or for all PDBs with the subject …":
            "이 PDB에 대한 예외 승인으로 중단을 받아들이세요. 대상을 $1 노드로 지정하면 모든 PDB에 적용됩니다",
        "wants … healthy of ……: it allows no eviction, ever": "파드 $2개 중 $1개가 정상이어야 하므로 축출을 전혀 허용하지 않습니다$3",
        "wants … healthy of ……: it allows no eviction, ever, and … is not Ready":
            "파드 $2개 중 $1개가 정상이어야 하므로 축출을 전혀 허용하지 않습니다$3. 게다가 $4 파드가 Ready가 아닙니다",
        ", which it selects among those of …": " ($1 파드 중 일부만 선택함)", "budget … selects no pod": "PDB $1: 선택하는 파드가 없습니다",
        "budgets … both select ……: the API server refuses to evict such pods":
            "둘 이상의 PDB($1)가 같은 파드를 선택합니다: $2$3. API 서버는 이런 파드의 축출을 거부합니다",
        "… may wait for … by a waiver, but … lets only … go at once: its other pods there could not leave before … is back":
            "$1: 예외 승인에 따라 $2 노드를 기다릴 수 있지만, $3 한도가 한 번에 $4개입니다. 그 노드의 나머지 파드는 $5 노드가 복귀하기 전에 나갈 수 없습니다",
    ]

    /// Findings about pods and the effects of their eviction.
    private static let pods: [String: String] = [
        "has no controller: once evicted, it will not be recreated": "컨트롤러가 없어서 축출하면 다시 만들어지지 않습니다",
        "… on … must stay: …": "$1 ($2): 옮기면 안 됩니다. $3",
        "… on … is not to be evicted, by its annotation …": "$1 ($2): 애너테이션 $3 때문에 축출하면 안 됩니다",
        "… tolerates a cordon: it may come back to …, and is then down during its maintenance":
            "$1 파드는 코든된 노드에도 배치됩니다. $2 노드로 되돌아올 수 있고, 그러면 그 노드를 점검하는 동안 중단됩니다",
        "…, such as …, tolerate a cordon: they may come back to …, and are then down during its maintenance":
            "$1(예: $2): 코든된 노드에도 배치됩니다. $3 노드로 되돌아올 수 있고, 그러면 그 노드를 점검하는 동안 중단됩니다",
        """
        … pods under …, such as …, tolerate a cordon: if they all come back to …, its drain fails, as only … may be down with it
        """:
            "$2 설정이 적용되는 파드 $1개(예: $3)는 코든된 노드에도 배치됩니다. 모두 $4 노드로 되돌아오면 함께 중단될 수 있는 수가 $5개뿐이어서 드레인이 실패합니다",
        "… to a …, and Evenkeel does not know whether that recreates evicted pods":
            "$1: $2 오브젝트에 속합니다. 축출한 파드를 이 오브젝트가 다시 만드는지 Evenkeel은 알 수 없습니다",
        "… on … belongs": "$1 ($2)", "… on …, such as …, belong": "$2 노드의 $1(예: $3)",
        "… may take the room of … on … while … is out, as its priority is higher……":
            "$1: $4 노드가 빠져 있는 동안 $3 노드에서 $2의 자리를 차지할 수 있습니다. 우선순위가 더 높기 때문입니다$5$6",
        ": as few as … of … pods may be left": ". 파드가 $2개 중 $1개만 남을 수 있습니다",
        "; the PDB does not prevent that": ". PDB로는 막을 수 없습니다",
        "… has 1 replica and is down … times, because its pod moves to a node that is drained later":
            "$1: 레플리카가 1개뿐이고 파드가 나중에 드레인할 노드로 옮겨지므로 $2번 중단됩니다",
        "the plan takes a Ready pod of … for recovered, but its data might not be in sync yet":
            "이 계획은 $1의 파드가 준비되면 복구된 것으로 보지만, 데이터는 아직 동기화되지 않았을 수 있습니다",
        "might be Ready before the data is in sync": "데이터가 동기화되기 전에 준비 상태가 될 수 있습니다",
        "… has 1 replica and is down while … moves": "$1: 레플리카가 1개뿐이어서 $2 파드를 옮기는 동안 중단됩니다",
        "… is down while it moves: KubeVirt does not migrate it, but restarts it elsewhere":
            "$1: 옮기는 동안 중단됩니다. KubeVirt가 마이그레이션하지 않고 다른 곳에서 다시 시작합니다",
        "… runs on … alone, and is down as long as that machine is": "$1: $2 노드에서만 실행되므로 그 머신이 꺼져 있는 동안 중단됩니다",
        "… of … … data in …: it is deleted with the …": "$2: $1의 데이터가 $4에 있습니다. $5 삭제 시 함께 삭제됩니다",
        "… comes back sealed, unless auto-unseal is set up: a new pod is not Ready until somebody unseals it":
            "$1: 자동 봉인 해제를 설정하지 않았다면 봉인된 채로 돌아옵니다. 누군가 봉인을 해제할 때까지 새 파드는 Ready가 되지 않습니다",
        "… …, which must not fail: …, ……": "$2: $1. 반드시 응답해야 하는 웹훅이므로, $3 $4$5", "… alone answers": "$1 파드만 응답합니다",
        "… and … answer": "응답하는 파드는 $1 외 $2뿐입니다", "the webhook …": "웹훅 $1", "… webhooks, such as …": "웹훅 $1개(예: $2)",
        "… answers the webhook …, which must not fail, and has no other node: after its eviction, …":
            "$1: 반드시 응답해야 하는 웹훅 $2에 응답하는데 옮겨 갈 노드가 없습니다. 축출한 뒤에는 $3",
        "its next pod cannot be created": "다음 파드를 만들 수 없습니다", "the node cannot be uncordoned": "노드의 코든을 해제할 수 없습니다",
        "no other pod can be evicted": "다른 파드를 축출할 수 없습니다",
        "set failurePolicy: Ignore in the webhook for the maintenance": "유지보수 동안 웹훅에 failurePolicy: Ignore를 설정하세요",
        "while it moves": "이 파드를 옮기는 동안", "while they wait for their node": "파드가 노드를 기다리는 동안",
        "the scheduler can place no pod": "스케줄러가 파드를 배치할 수 없습니다", "no pod can be created": "파드를 만들 수 없습니다",
        "the pods that it judges cannot be created": "이 웹훅이 검사하는 파드를 만들 수 없습니다",
        "the API refuses the requests that it judges": "이 웹훅이 검사하는 요청을 API가 거부합니다",
        ", and they cannot be recreated either": ". 이 파드들도 다시 만들 수 없습니다",
        "… … … to end, and a drain is given …": "$1: 종료하는 데 $3 걸릴 수 있는데, 드레인 제한 시간은 $4입니다",
        "… may take up to … to end: the drain of … fails if it takes longer than …":
            "$1: 종료하는 데 최대 $2 걸릴 수 있습니다. $4 넘게 걸리면 $3 노드의 드레인이 실패합니다",
        "… and … on … may take … to end, as … lets only … go at a time, and a drain is given …":
            "$3 노드의 $1 외 $2: $5에서 한 번에 $6개만 내보내므로 모두 종료하는 데 $4 걸릴 수 있습니다. 드레인 제한 시간은 $7입니다",
        "… should have ended … ago, and is still on …: a drain would wait for it in vain":
            "$1: $2 전에 종료되었어야 하는데 아직 $3 노드에 있습니다. 드레인이 기다려도 끝나지 않습니다",
        "……: …": "$1$2: $3", " and … on …": " 외 $1 ($2)",
        """
        this version of Evenkeel does not know the field … of the …'s spec (used by … in all): it may decide where the … can run
        """:
            "이 버전의 Evenkeel은 $2 스펙의 $1 필드를 모릅니다(모두 $3에서 사용). $4 배치를 결정하는 필드일 수 있습니다",
        "the template has the scheduling gate …: the new pod stays Pending until somebody removes the gate":
            "템플릿에 스케줄링 게이트 $1 항목이 있습니다. 누군가 게이트를 제거할 때까지 새 파드는 Pending 상태로 남습니다",
        "the pod claims devices that Evenkeel cannot count: …": "Evenkeel이 셀 수 없는 장치를 요청하는 파드입니다: $1",
        "…, such as …, … placed by GKE's own scheduler, which prefers full nodes":
            "$1(예: $2): 꽉 찬 노드를 선호하는 GKE 자체 스케줄러가 배치합니다",
        "…, such as …, … placed by the scheduler …, whose own rules are not known here":
            "$1(예: $2): $4 스케줄러가 배치하며, 이 스케줄러의 규칙은 알 수 없습니다",
        "… belongs to the group …: if it is evicted, all … of the group may stop":
            "$1: $2 그룹에 속합니다. 축출하면 그룹 전체($3)가 멈출 수 있습니다",
        "… of …, such as …, … back in another revision than now: the drain updates …":
            "$2: $1(예: $3)의 리비전이 지금과 달라집니다. 드레인하면 업데이트됩니다",
        "its namespace enforces the Pod Security Standard …, which refuses …: once evicted, it would not be recreated":
            "네임스페이스가 파드 보안 표준 $1 수준을 강제하여 다음을 거부합니다: $2. 축출하면 다시 만들어지지 않습니다",
        "the pods of its namespace exceed the quota … in …: once evicted, it would not be recreated":
            "네임스페이스의 파드가 쿼터 $1 한도를 넘었습니다($2). 축출하면 다시 만들어지지 않습니다",
        "its StatefulSet makes pods in their order, so it would not come back before … is Ready":
            "StatefulSet은 파드를 순서대로 만들므로, $1 파드가 Ready가 되기 전에는 다시 만들어지지 않습니다",
        "its StatefulSet would make it again by another revision, of which no pod is Ready (…)":
            "StatefulSet이 다른 리비전으로 다시 만들 텐데, 그 리비전에는 Ready인 파드가 없습니다($1)",
        "its … cannot make pods at present…: none that leaves would come back":
            "$1 컨트롤러가 지금 파드를 만들 수 없습니다$2. 내보낸 파드는 다시 만들어지지 않습니다",
        "its template names the node (spec.nodeName), so it comes back there at once, cordoned or not":
            "템플릿에 노드가 지정되어 있어서(spec.nodeName) 코든 여부와 관계없이 곧바로 그 노드로 되돌아옵니다",
        """
        KubeVirt cannot migrate its virtual machine, as the access mode of its claim … is not ReadWriteMany; it denies the \
        eviction if the machine's evictionStrategy is LiveMigrate
        """:
            "$1 클레임의 접근 모드가 ReadWriteMany가 아니어서 KubeVirt가 가상 머신을 마이그레이션할 수 없습니다. evictionStrategy가 LiveMigrate이면 축출을 거부합니다",
        "the API server refuses …, as the webhook … must not fail, and …":
            "API 서버가 $1 요청을 거부합니다. 반드시 응답해야 하는 웹훅 $2에 문제가 있습니다: $3",
        "its eviction": "이 파드의 축출", "such new pods": "이런 새 파드의 생성",
        "its Service … does not exist": "웹훅의 $1 Service가 없습니다",
        "… behind it has 0 replicas": "웹훅을 처리하는 $1 레플리카가 0개입니다",
        "no pod behind its Service … is Ready": "웹훅의 $1 Service에 Ready인 파드가 없습니다", "… at present, as …": "$1. 원인: $2",
        "no new pod gets a node": "지금은 새 파드가 노드에 배치되지 않습니다",
        "nothing recreates pods of a …": "지금은 $1 파드가 다시 만들어지지 않습니다",
        "nothing attaches the volume of … to another node": "지금은 $1 클레임의 볼륨을 다른 노드에 연결할 수 없습니다",
        "… has 0 replicas": "$1 레플리카가 0개입니다", "no pod of … is Ready (…)": "$1 프로그램에 Ready인 파드가 없습니다($2)",
        "… for a node and may take the room that the plan counts on: …":
            "$1 노드를 기다리고 있습니다. 계획에서 쓰려는 자리를 차지할 수 있습니다: $2",
        "1 …, …, waits": "$1 1개($2)가", "… …s wait": "$2 $1개가", "… and …": "$1, $2",
    ]

    /// The Korean texts of findings about Kubernetes operators that manage their own PDBs.
    private static let operators: [String: String] = [
        "takes it away once the node is cordoned and the users of its volumes have left":
            "노드가 코든되고 볼륨을 쓰는 파드가 모두 나가면 PDB를 없앱니다",
        "migrates the virtual machine to another node when it is to be evicted": "축출할 때 가상 머신을 다른 노드로 마이그레이션합니다",
        "restarts the pod elsewhere when it is to be evicted, if its Drain Cleaner runs":
            "Drain Cleaner가 실행 중이면, 축출할 때 파드를 다른 곳에서 다시 시작합니다",
        "lets another instance take over once the node is cordoned": "노드가 코든되면 다른 인스턴스가 역할을 넘겨받습니다",
        "lets no pod go that has the label critical-operation, as during an upgrade of the database":
            "데이터베이스 업그레이드 중처럼 critical-operation 레이블이 있는 파드는 내보내지 않습니다",
        "that label is gone from its pods": "파드에서 그 레이블이 없어짐",
        "lets a monitor of Ceph go while the others are in quorum": "나머지 모니터가 쿼럼을 이루면 Ceph 모니터를 하나 내보냅니다",
        "all monitors of Ceph are in quorum": "모든 Ceph 모니터가 쿼럼에 참여함",
        "lets one node's pods go together, and the next ones once Ceph is whole again":
            "한 노드의 파드를 함께 내보내고, Ceph가 다시 온전해지면 다음 노드의 파드를 내보냅니다",
        "lifts it once the node is cordoned and the other storage nodes can do without it":
            "노드가 코든되고 나머지 스토리지 노드로 충분하면 PDB를 해제합니다",
        "lets one pod go at a time while Elasticsearch is green, and no role has one node only":
            "Elasticsearch가 green이고 노드가 하나뿐인 역할이 없으면 파드를 하나씩 내보냅니다",
        "Elasticsearch is green": "Elasticsearch가 green 상태임",
    ]

    /// The Korean texts that say why a pod fits on no other node, or cannot stay Pending. Each text follows a name.
    private static let scheduling: [String: String] = [
        "can run on no other node: …": "다른 노드에서 실행할 수 없습니다. $1",
        "can run on no other node: …; and it cannot wait for ……": "다른 노드에서 실행할 수 없습니다. $1. $2 노드의 복귀를 기다릴 수도 없습니다$3",
        "can run on no other node: …, which attaches its volume, has registered on none of them":
            "다른 노드에서 실행할 수 없습니다. 볼륨을 연결하는 $1 드라이버가 다른 노드에는 등록되어 있지 않습니다",
        "can run on no other node: …, which attaches its volume, has registered on none of them; and it cannot wait for ……":
            "다른 노드에서 실행할 수 없습니다. 볼륨을 연결하는 $1 드라이버가 다른 노드에는 등록되어 있지 않습니다. $2 노드의 복귀를 기다릴 수도 없습니다$3",
        "fits on no other node, not even an empty one": "다른 노드가 비어 있어도 들어갈 수 없습니다",
        "fits on no other node, not even an empty one; and it cannot wait for ……":
            "다른 노드가 비어 있어도 들어갈 수 없습니다. $1 노드의 복귀를 기다릴 수도 없습니다$2",
        "fits on no other node, not even an empty one: …": "다른 노드가 비어 있어도 들어갈 수 없습니다: $1",
        "fits on no other node, not even an empty one: …; and it cannot wait for ……":
            "다른 노드가 비어 있어도 들어갈 수 없습니다: $1. $2 노드의 복귀를 기다릴 수도 없습니다$3",
        "fits on no other node after all waves that can be planned…": "계획할 수 있는 웨이브를 모두 마친 뒤에도 다른 노드에 들어갈 자리가 없습니다$1",
        "fits on no other node after all waves that can be planned…; and it cannot wait for ……":
            "계획할 수 있는 웨이브를 모두 마친 뒤에도 다른 노드에 들어갈 자리가 없습니다$1. $2 노드의 복귀를 기다릴 수도 없습니다$3",
        "needs a pod beside it that no other node has after all waves that can be planned":
            "함께 있어야 하는 파드가, 계획할 수 있는 웨이브를 모두 마친 뒤에도 다른 노드에 없습니다",
        "needs a pod beside it that no other node has after all waves that can be planned; and it cannot wait for ……":
            "함께 있어야 하는 파드가, 계획할 수 있는 웨이브를 모두 마친 뒤에도 다른 노드에 없습니다. $1 노드의 복귀를 기다릴 수도 없습니다$2",
        "binds … of its node, which is taken on every other node it may run on":
            "노드의 포트를 쓰는데, 실행할 수 있는 다른 모든 노드에서 이미 사용 중입니다: $1",
        "binds … of its node, which is taken on every other node it may run on; and it cannot wait for ……":
            "노드의 포트를 쓰는데, 실행할 수 있는 다른 모든 노드에서 이미 사용 중입니다: $1. $2 노드의 복귀를 기다릴 수도 없습니다$3",
        "shares a volume that attaches to one node with pods that stay on another":
            "한 노드에만 연결되는 볼륨을, 다른 노드에 남는 파드와 함께 씁니다",
        "shares a volume that attaches to one node with pods that stay on another; and it cannot wait for ……":
            "한 노드에만 연결되는 볼륨을, 다른 노드에 남는 파드와 함께 씁니다. $1 노드의 복귀를 기다릴 수도 없습니다$2",
        """
        shares a volume that attaches to one node with other pods there, and the budgets let them go only one after another: the \
        first one would wait for the volume, and the next one for the first
        """:
            "한 노드에만 연결되는 볼륨을 그 노드의 다른 파드와 함께 쓰는데, PDB는 하나씩만 내보냅니다. 첫 파드는 볼륨을 기다리고 다음 파드는 첫 파드를 기다리게 됩니다",
        """
        shares a volume that attaches to one node with other pods there, and the budgets let them go only one after another: the \
        first one would wait for the volume, and the next one for the first; and it cannot wait for ……
        """:
            """
        한 노드에만 연결되는 볼륨을 그 노드의 다른 파드와 함께 쓰는데, PDB는 하나씩만 내보냅니다. 첫 파드는 볼륨을 기다리고 다음 파드는 첫 파드를 기다리게 됩니다. $1 노드의 복귀를 기다릴 수도 없습니다$2
        """,
        "can only move together with the pods it needs, and the budgets let them go only one after another":
            "필요한 파드와 함께 옮겨야 하는데, PDB는 하나씩만 내보냅니다",
        """
        can only move together with the pods it needs, and the budgets let them go only one after another; and it cannot wait \
        for ……
        """:
            "필요한 파드와 함께 옮겨야 하는데, PDB는 하나씩만 내보냅니다. $1 노드의 복귀를 기다릴 수도 없습니다$2",
        "must not stand beside …s that stand on … of the … it may run on…":
            "함께 있으면 안 되는 $1 때문에 옮길 수 없습니다(실행할 수 있는 $3 중 $2대에 이미 있음$4)",
        "must not stand beside …s that stand on … of the … it may run on…; and it cannot wait for ……":
            "함께 있으면 안 되는 $1 때문에 옮길 수 없습니다(실행할 수 있는 $3 중 $2대에 이미 있음$4). $5 노드의 복귀를 기다릴 수도 없습니다$6",
        "may stand on …, and each would break …": "갈 수 있는 노드($1)가 모두 다음 규칙에 어긋납니다: $2",
        "may stand on …, and each would break …; and it cannot wait for ……":
            "갈 수 있는 노드($1)가 모두 다음 규칙에 어긋납니다: $2. $3 노드의 복귀를 기다릴 수도 없습니다$4",
        "may stand on …, and each would break …, as … counts as a place without any":
            "갈 수 있는 노드($1)가 모두 다음 규칙에 어긋납니다: $2. 꺼져 있는 $3 노드의 구역도 빈 곳으로 계산되기 때문입니다",
        "may stand on …, and each would break …, as … counts as a place without any; and it cannot wait for ……":
            "갈 수 있는 노드($1)가 모두 다음 규칙에 어긋납니다: $2. 꺼져 있는 $3 노드의 구역도 빈 곳으로 계산되기 때문입니다. $4 노드의 복귀를 기다릴 수도 없습니다$5",
        "finds no other place": "갈 수 있는 다른 노드가 없습니다", "there is none": "다른 노드가 없습니다",
        "not Ready, or …": "Ready가 아니거나 코든됨",
        "without the label … it asks for": "필요한 레이블 $1 없음", "outside its node affinity": "노드 어피니티에 맞지 않음",
        "without the label … of its topology spread": "토폴로지 분배에 필요한 레이블 $1 없음",
        "with a taint it does not tolerate: …": "허용하지 않는 테인트: $1", "that do not declare …": "필요한 기능을 지원한다고 표시하지 않음: $1",
        "where it never starts without …": "시작하는 데 필요한 조건이 없음: $1",
        "from where its volumes cannot be reached": "볼륨에 접근할 수 없음",
        "it asks for …, and the best node, …, lacks …": "요청량은 $1인데, 가장 여유 있는 $2 노드에도 $3 부족합니다",
        "it asks for …, and the best node, …, lacks … (a node attaches at most …)":
            "요청량은 $1인데, 가장 여유 있는 $2 노드에도 $3 부족합니다 (노드당 최대 연결 수: $4)",
        " (a node attaches at most …)": " (노드당 최대 연결 수: $1)", ": ……": ". $1$2",
        " (the scheduler keeps room there for …)": " (스케줄러가 다른 파드를 위해 비워 둔 자리가 있음: $1)",
        " together with the … of …, though it does alone": ". 혼자라면 들어가지만, $2 노드의 $1까지 함께 옮길 자리는 없습니다",
        " together with the … of …: they ask for …, and the other nodes have room for ……":
            ". $2 노드의 $1까지 함께 옮길 자리가 없습니다. 모두 합친 요청량은 $3인데, 다른 노드의 여유는 $4입니다$5",
        ", as … on …": ", 예: $2 노드의 $1", "a skew of … over …": "$2 기준 maxSkew $1", "its spread": "파드 분배 규칙",
        ": once that is back, its … would keep it from there as well": ": 노드가 복귀해도 $1 규칙 때문에 되돌아갈 수 없습니다",
        "topology spread": "토폴로지 분배", "affinity to other pods": "다른 파드와의 어피니티",
        ": its operator would let … go together, and …": ": 오퍼레이터가 $1개를 함께 내보내야 하는데 문제가 있습니다. $2",
        ": … lets … go at once, and … would be away as long as the node":
            ": $1 한도는 한 번에 $2개인데, 노드가 빠져 있는 동안 $3개가 함께 빠지게 됩니다",
        ": it alone answers a webhook without which no node can be uncordoned":
            ": 이 파드만 응답하는 웹훅이 있고, 그 응답이 없으면 어떤 노드도 코든을 해제할 수 없습니다",
        ": …": ": $1", ": its next pod asks for more than that node has": ": 다음 파드의 요청량이 그 노드의 용량보다 큽니다",
        ", which stays …": ": 코든된 채로 남는 노드입니다",
        ", whose taint … it does not tolerate": ": 노드의 테인트 $1 항목을 허용하지 않는 파드입니다",
        ", which has no label …": ": 노드에 레이블 $1 항목이 없습니다", ": it is a node …": ": 조건에 맞지 않는 노드입니다($1)",
        ", which has no label … of its topology spread": ": 토폴로지 분배에 필요한 레이블 $1 항목이 노드에 없습니다",
        "… on … …": "$1 ($2): $3",
        "… on … …; …": "$1 ($2): $3. $4",
        "… finds no other place and is down until … is back": "$1: 갈 수 있는 다른 노드가 없어서 $2 노드가 복귀할 때까지 중단됩니다",
        "it tolerates a cordon, so it comes back at once, and … is down during the maintenance of …":
            "코든된 노드에도 배치되므로 곧바로 되돌아오고, $2 노드를 점검하는 동안 중단됩니다",
        "it waits for … … …": "$1 노드의 복귀를 기다리므로, $3 $2", "and … is down": "중단됩니다: $1", "and is away": "실행되지 않습니다",
        "for …": "$1 동안", "until somebody uncordons it": "누군가 코든을 해제할 때까지", "until … is back": "$1 노드가 복귀할 때까지",
        "… runs on …, and all other nodes that it may run on have another architecture":
            "$1: $2 아키텍처에서 실행 중인데, 실행할 수 있는 다른 노드는 모두 아키텍처가 다릅니다",
        "… may not come back: …": "$1: 다시 시작되지 않을 수 있습니다. $2",
        "the scheduler may put its next pod on …, where it never starts without …":
            "스케줄러가 다음 파드를 $1 노드에 배치할 수 있는데, 그 노드에는 시작하는 데 필요한 조건이 없습니다: $2",
        "……": "$1$2", ", and … will be gone too": ". 그 밖에 $1도 함께 없어집니다",
    ]

    /// The Korean texts of findings about volumes and PVCs.
    private static let volumes: [String: String] = [
        "the volume of claim": "클레임 볼륨", "its claim … does not exist": "$1 클레임이 없습니다",
        "its claim … is not bound to a volume": "$1 클레임에 바인딩된 볼륨이 없습니다",
        "its claim … is for one pod only, and another pod uses it": "$1 클레임은 한 파드만 쓸 수 있는데 다른 파드가 쓰고 있습니다",
        "… … lies on … itself, and none of … reaches it": "$1 $2: $3 노드에만 있어서 $4에서 접근할 수 없습니다",
        "its StorageClass makes the new volume for claim … on none of … it may run on":
            "StorageClass가 $1 클레임의 새 볼륨을 만들 수 있는 노드가 없습니다(실행할 수 있는 $2)",
        "… … can be reached from none of … it may run on": "$1 $2: 접근할 수 있는 노드가 없습니다(실행할 수 있는 $3)",
        "the data of its volume … lies on this machine only, and the next pod may start on another one, with an empty folder":
            "볼륨 $1의 데이터는 이 머신에만 있습니다. 다음 파드는 다른 머신에서 빈 폴더로 시작할 수 있습니다",
        """
        the only replica of its volume … lies on this machine: it can start nowhere else, and Longhorn keeps the machine in \
        service
        """:
            "볼륨 $1의 유일한 레플리카가 이 머신에 있습니다. 다른 곳에서 시작할 수 없고, Longhorn이 이 머신을 서비스에서 빼지 못하게 합니다",
        "its PersistentVolume … has been deleted, and no node attaches it again":
            "PersistentVolume $1 항목이 이미 삭제되어 어떤 노드에도 다시 연결되지 않습니다",
        "its claim … has been deleted, and goes with its data as soon as no pod uses it":
            "$1 클레임이 이미 삭제되었습니다. 쓰는 파드가 없어지면 데이터와 함께 곧바로 사라집니다",
        """
        … and … share the volume of …, which attaches to one node: if the scheduler puts them on two nodes, one of them never \
        starts
        """:
            "$1, $2: 한 노드에만 연결되는 $3 클레임의 볼륨을 함께 씁니다. 스케줄러가 서로 다른 노드에 배치하면 한쪽은 시작되지 않습니다",
        "…… can only be reached at the address of …, and not while that is out":
            "$1$2: $3 노드의 주소로만 접근할 수 있어서, 그 노드가 빠져 있는 동안에는 접근할 수 없습니다",
        " and …": " 외 $1",
    ]

    /// The Korean texts of findings about Jobs and other pods that run to completion.
    private static let jobs: [String: String] = [
        "is a … of a Job": "Job에 속한 $1입니다",
        "runs until its work is done, as the …s of Jobs do": "Job에 속한 $1처럼 작업이 끝날 때까지 실행됩니다",
        "… on … …, and those are never to be …": "$1 ($2): $3. 이런 작업은 축출하지 않도록 설정되어 있습니다",
        "… is a … of a Job": "$1: Job에 속한 $2입니다", "… …s, such as …, belong to Jobs": "Job에 속한 $2 $1개(예: $3)입니다",
        "…: after an eviction the work starts from the beginning": "$1. 축출하면 작업을 처음부터 다시 시작합니다",
        "a drain waits … min for it to end, then evicts it": "드레인은 작업이 끝나기를 $1분 기다린 다음 축출합니다",
        "…: its Job allows no further failure (backoffLimit …), and an eviction is one: the Job would end for good…":
            "$1: 이 Job은 더 실패할 수 없는데(backoffLimit $2) 축출도 실패로 계산됩니다. 축출하면 Job이 완전히 끝나 버립니다$3",
        ", and with it all of …": ". $1 작업 전체도 함께 끝납니다",
        "… works for … together with …, whose Job allows no further failure: without one of them, all of it may end for good":
            "$1: $3 파드와 함께 $2 작업을 하는데, 그 Job은 더 실패할 수 없습니다. 하나라도 없으면 작업 전체가 완전히 끝날 수 있습니다",
        "its Job would end for good, as it allows no further failure (backoffLimit …)":
            "Job이 더 실패할 수 없어서(backoffLimit $1) 축출하면 완전히 끝나 버립니다",
        "… would refuse that": "$1 설정이 축출을 거부합니다",
        "Job … allows only … (backoffLimit …), and this plan needs … of its pods":
            "Job $1: 남은 한도는 $2(backoffLimit $3)인데, 이 계획은 그보다 많이 축출합니다($4)",
        "…: it would end for good": "$1. 이대로면 Job이 완전히 끝나 버립니다", "…: it may end for good": "$1. Job이 완전히 끝나 버릴 수 있습니다",
        "…: its index of the Job would fail for good: it allows only … (backoffLimitPerIndex), and this plan needs … of it":
            "$1: 이 Job의 인덱스가 완전히 실패하게 됩니다. 남은 한도는 $2(backoffLimitPerIndex)인데, 이 계획은 그보다 많이 축출합니다($3)",
        "its Job would fail as a whole: the podFailurePolicy says FailJob for …":
            "Job 전체가 실패하게 됩니다. podFailurePolicy에서 다음 경우를 FailJob으로 정했습니다: $1",
        "…: the podFailurePolicy says FailIndex for …": "$1. podFailurePolicy에서 다음 경우를 FailIndex로 정했습니다: $2",
        "…: it allows no further failure (backoffLimitPerIndex …), and an eviction is one":
            "$1. 더 실패할 수 없는데(backoffLimitPerIndex $2) 축출도 실패로 계산됩니다",
        "its index of the Job would fail for good": "이 Job의 인덱스가 완전히 실패하게 됩니다",
        "its index and the whole Job (maxFailedIndexes …) would fail for good":
            "인덱스와 Job 전체(maxFailedIndexes $1)가 완전히 실패하게 됩니다",
    ]

    /// The Korean texts of findings about nodes, the control plane, and maintenance that Evenkeel did not start.
    private static let nodes: [String: String] = [
        "… is not Ready, so what a drain does there cannot be seen": "$1 노드가 Ready가 아니어서 드레인 결과를 확인할 수 없습니다",
        "new pods may not start on …, as … there is not Ready":
            "$1 노드의 $2 파드가 Ready가 아니어서, 그 노드에서 새 파드가 시작되지 않을 수 있습니다",
        "… has been … by somebody else": "$1 노드를 다른 사람이 코든했습니다",
        "… has been … by somebody else: …": "$1 노드를 다른 사람이 코든했습니다. $3",
        "… is not Ready: if its machine is off, its pods never end by themselves":
            "$1 노드가 Ready가 아닙니다. 머신이 꺼져 있다면 파드가 스스로 종료되지 않습니다",
        "… waits: control-plane node … cannot be upgraded yet": "$1 노드가 대기합니다. 컨트롤 플레인 노드 $2 업그레이드를 아직 할 수 없습니다",
        "… cannot go to …: control-plane node … cannot be upgraded to … yet":
            "$1 노드를 $2 버전으로 올릴 수 없습니다. 컨트롤 플레인 노드 $3 업그레이드($4)를 아직 할 수 없습니다",
        "… is at work on … (…)": "$1: $2 노드에서 작업 중입니다 ($3)", "… was cordoned by …": "$1 노드는 다른 작업자가 코든했습니다: $2",
        "… is about to delete … (…)": "$1: 곧 $2 노드를 삭제합니다 ($3)",
        "… may be about to delete … (…)": "$1: 곧 $2 노드를 삭제할 수 있습니다 ($3)",
        "… is to stay in service…… (…)": "$1 노드는 서비스에 남아 있어야 합니다$2$3 ($4)", " until …": " ($1까지)",
        "… is a control-plane node: etcd continues to count its member when the machine is off":
            "$1 노드는 컨트롤 플레인입니다. 머신을 꺼도 etcd는 이 노드의 멤버를 계속 포함해서 셉니다",
        "… also runs on …, and no node has such an address: it is not maintained there":
            "$1 추가 실행 위치: $2. 이런 주소를 가진 노드가 없어서 그곳은 유지보수하지 않습니다",
        "this plan does not maintain …: the playbook has no steps for the role …":
            "이 계획은 $1 머신을 유지보수하지 않습니다. 플레이북에 $2 역할의 단계가 없습니다",
        "… waits: the machine … cannot be upgraded to … yet": "$1 대기: $2 머신을 아직 $3 버전으로 업그레이드할 수 없습니다",
        "without … only … of … members of etcd are in service, as those on … are not":
            "$1 머신이 빠지면 etcd 멤버 $3개 중 $2개만 서비스 중입니다. 서비스 중이 아닌 멤버: $4",
        "an API server runs …, which is newer than …": "$1 버전의 API 서버가 있으며, $2 버전보다 새 버전입니다",
        "choose … or newer": "$1 이상의 버전을 선택하세요",
        "… cannot be upgraded: …": "$1 머신을 업그레이드할 수 없습니다: $2",
        "1 controller": "컨트롤러 1대", "… controllers": "컨트롤러 $1대", "1 etcd member": "etcd 멤버 1개",
        "… etcd members": "etcd 멤버 $1개",
        "… runs on …, and no node has such an address: its majority is not checked":
            "$1 실행 위치: $2. 이런 주소를 가진 노드가 없어서 과반수를 확인하지 않습니다",
        "without … only … of … members of … are in service, and … is …: …":
            "$1 노드가 빠지면 $4 멤버 $3개 중 $2개만 서비스에 남는데, $5 기준은 $6개입니다. 원인: $7",
        "a majority of its … voters": "투표 멤버 $1개의 과반수", "a majority": "과반수",
        "without … no node would serve the API: …": "$1 노드가 빠지면 API를 제공하는 노드가 없습니다. 원인: $2",
        "… is the only node: each maintenance takes its workloads down …, and the API may not answer meanwhile":
            "$1: 유일한 노드이므로 유지보수를 할 때마다 워크로드가 중단되며($2), 그동안 API도 응답하지 않을 수 있습니다",
        "announce the outage, and run Evenkeel outside of this cluster": "중단을 미리 알리고, Evenkeel은 이 클러스터 밖에서 실행하세요",
        "the cluster has …: the API may not answer while … is out":
            "이 클러스터에는 $1뿐입니다. $2 노드가 빠져 있는 동안 API가 응답하지 않을 수 있습니다",
        "… is not Ready": "$1 상태가 Ready가 아닙니다", "somebody has … ……": "다른 사람이 $2 노드를 코든했습니다$3", ", and …": ". $1",
        "… has no pod of its …, as the others have": "다른 노드와 달리 $1 노드에는 $2 파드가 없습니다",
        "the member of … on … has no vote yet (…)": "$2 노드의 $1 멤버에 아직 투표권이 없습니다($3)",
        "the member of … on … is not healthy (…)": "$2 노드의 $1 멤버가 정상이 아닙니다($3)",
        "… is not a node of the cluster": "$1: 클러스터에 없는 노드입니다", "… is not in the cluster": "$1: 클러스터에 없습니다",
        "no node matches …, so the limit of this pool has no effect": "$1 조건에 맞는 노드가 없어서 이 풀의 제한이 적용되지 않습니다",
        "… …, and is to take the place of …": "$3 노드를 대신할 $1 노드가 준비되지 않았습니다: $2", "is …": "코든된 상태입니다",
        "… is to take over the taints of …, which would end its own …":
            "$1 노드가 $2 노드의 테인트를 넘겨받으면, 이미 실행 중인 $3 파드가 종료됩니다",
        "… runs Windows and is left out: Evenkeel maintains only Linux nodes":
            "$1 노드는 Windows여서 제외합니다. Evenkeel은 Linux 노드만 점검합니다",
        "every chosen node runs Windows": "선택한 노드가 모두 Windows입니다",
        "every chosen node is where it should be": "선택한 노드가 모두 이미 원하는 상태입니다",
        "no node of the cluster is chosen": "선택된 노드가 없습니다",
    ]

    /// The Korean texts of findings about versions and version skew.
    private static let versions: [String: String] = [
        "… runs … already": "$1 노드는 이미 $2 버전입니다",
        "… does not say which version its kubelet has": "$1 노드의 kubelet 버전을 알 수 없습니다",
        "… runs …, and … is a release of …": "$1 노드는 $2 버전인데, $3 버전은 $4 배포판의 릴리스입니다",
        "the API server of … runs …, which is newer than …: API servers are not downgraded":
            "$1 노드의 API 서버는 $2 버전으로, $3 버전보다 새롭습니다. API 서버는 다운그레이드하지 않습니다",
        "… runs …, which is newer than …: kubelets are not downgraded":
            "$1 노드는 $2 버전으로, $3 버전보다 새롭습니다. kubelet은 다운그레이드하지 않습니다",
        "… keeps …: it is no machine, and is renewed only with its pod":
            "$1 노드는 $2 버전으로 남습니다. 머신이 아니어서 파드를 새로 만들 때만 갱신됩니다",
        "control-plane node … does not say which version it has": "컨트롤 플레인 노드 $1: 버전을 알 수 없습니다",
        "control-plane node … runs …, and … is …: the control plane goes one minor at a time":
            "컨트롤 플레인 노드 $1의 현재 버전은 $2, 목표 버전은 $3입니다(차이: $4). 컨트롤 플레인은 마이너 버전을 하나씩만 올립니다",
        "… minors ahead": "마이너 버전 $1개", "another major": "메이저 버전",
        "… cannot be raised to … yet: …": "$1 노드를 아직 $2 버전으로 올릴 수 없습니다. $3",
        "… at … is too far behind …": "$1 노드의 $2 버전이 $3 버전보다 너무 뒤처집니다", "… states no version": "$1 노드의 버전을 알 수 없습니다",
        "… is not Ready, and … will be too old for an API server at …":
            "$1 노드가 Ready가 아니고, $2 버전은 $3 버전의 API 서버와 쓰기에 너무 오래됩니다",
        "its kubelet …": "kubelet $1", "its kubelet": "kubelet",
        "… runs …, … behind an API server at …; the most that is allowed is …":
            "$1 노드는 $2 버전으로, $4 버전의 API 서버보다 $3 뒤처집니다. 허용되는 차이는 최대 $5개입니다",
        "… minors": "마이너 버전 $1개만큼", "a major": "메이저 버전이",
        "… cannot go to …: the API server behaves as … (--emulated-version), and no kubelet may be newer than that":
            "$1 노드를 $2 버전으로 올릴 수 없습니다. API 서버가 $3 버전으로 동작하는데(--emulated-version), kubelet은 그보다 새로운 버전일 수 없습니다",
        "… cannot go to …: …, and no kubelet may be newer than that":
            "$1 노드를 $2 버전으로 올릴 수 없습니다. $3. kubelet은 API 서버보다 새로운 버전일 수 없습니다",
        "an API server runs …": "$1 버전의 API 서버가 있습니다",
        "the version of the API server is not known": "API 서버의 버전을 알 수 없습니다",
        "the kubelets' own arguments and files were not looked at on …": "kubelet의 실행 인자와 파일을 확인하지 않은 노드: $1",
        "… …, and no patch of it is named for the playbook": "$2: 플레이북에 쓸 패치 버전이 지정되지 않았습니다",
    ]

    /// The Korean texts of findings about a plan's inputs, such as snapshots and the user's list of accepted findings.
    private static let sources: [String: String] = [
        "the snapshot …: …": "스냅샷이 완전하지 않습니다. $1. $2", "has only the pods of …": "다음 네임스페이스의 파드만 있습니다: $1",
        "holds no …": "없는 항목: $1",
        "pods are taken to reach their volumes from every node": "파드가 모든 노드에서 볼륨에 접근할 수 있다고 가정합니다",
        "nodes are taken to attach any number of volumes": "노드에 연결할 수 있는 볼륨 수에 제한이 없다고 가정합니다",
        "terms that select namespaces by label find none": "레이블로 네임스페이스를 선택하는 조건은 아무것도 찾지 못합니다",
        "only the default budget protects workloads": "기본 PDB로만 워크로드를 보호합니다",
        "every workload is taken to want the pods it has": "모든 워크로드가 지금 있는 만큼만 파드를 원한다고 가정합니다",
        "nothing can be planned": "아무것도 계획할 수 없습니다",
        "what runs in other namespaces is not counted": "다른 네임스페이스에서 실행 중인 것은 계산에 넣지 않습니다",
        "pod …: its node … is not in the picture: it counts for budgets, and takes up no room":
            "파드 $1: $2 노드의 정보가 없습니다. PDB에는 포함하지만 자리를 차지하지 않는 것으로 계산합니다",
        "pod …: its node … is not in the picture: it counts for budgets, and takes up no room (and … more like it)":
            "파드 $1: $2 노드의 정보가 없습니다. PDB에는 포함하지만 자리를 차지하지 않는 것으로 계산합니다 (비슷한 항목 $3개 더 있음)",
        "…: its owners own one another: it is taken as a workload of its own": "$1: 소유자들이 서로를 소유합니다. 독립된 워크로드로 취급합니다",
        "…: its owners own one another: it is taken as a workload of its own (and … more like it)":
            "$1: 소유자들이 서로를 소유합니다. 독립된 워크로드로 취급합니다 (비슷한 항목 $2개 더 있음)",
        "…: is there twice, and differs: the later one counts": "$1: 내용이 다른 두 개가 있습니다. 뒤에 나온 것을 사용합니다",
        "…: is there twice, and differs: the later one counts (and … more like it)":
            "$1: 내용이 다른 두 개가 있습니다. 뒤에 나온 것을 사용합니다 (비슷한 항목 $2개 더 있음)",
        "…: holds no Kubernetes objects: it is passed over": "$1: 쿠버네티스 오브젝트가 없어서 건너뜁니다",
        "…: holds no Kubernetes objects: it is passed over (and … more like it)":
            "$1: 쿠버네티스 오브젝트가 없어서 건너뜁니다 (비슷한 항목 $2개 더 있음)",
        "could not check …: …": "확인하지 못한 항목: $1. $2", "the user may not list …": "목록을 볼 권한이 없습니다: $1",
        "the rules that depend on …": "$1에 따른 규칙", "admission webhooks": "어드미션 웹훅", "quotas": "리소스 쿼터",
        "which pods serve a Service or a webhook": "서비스나 웹훅을 담당하는 파드", "autoscalers": "오토스케일러",
        "where volumes can be used": "볼륨을 사용할 수 있는 위치", "which devices are free": "사용할 수 있는 장치",
        "whether clients use removed APIs": "제거되는 API를 사용하는 클라이언트",
        "the configuration of kubeadm, kubelet and kube-proxy": "kubeadm, kubelet, kube-proxy의 설정",
        "try again when the API server allows this request": "API 서버가 이 요청을 허용할 때 다시 시도하세요",
        "the kubelet's arguments on …": "$1 노드의 kubelet 실행 인자",
        "make SSH and sudo work there, and plan again": "그 노드에서 SSH와 sudo가 동작하게 한 뒤 다시 계획하세요",
        "what later releases of Kubernetes remove": "이후의 쿠버네티스 릴리스에서 제거되는 항목",
        "the feature gates that the cluster sets": "클러스터에 설정된 기능 게이트",
        "this Evenkeel knows their removals only from … on": "이 Evenkeel은 $1 이후에 제거된 게이트만 알고 있습니다",
        "read the release notes of Kubernetes: a removed feature gate keeps its component from starting":
            "Kubernetes 릴리스 노트를 확인하세요. 제거된 게이트가 설정되어 있으면 구성 요소가 시작되지 않습니다",
        "this Evenkeel knows releases up to …": "이 Evenkeel은 $1 릴리스까지만 알고 있습니다",
        "use a newer Evenkeel, or read the release notes of Kubernetes yourself":
            "더 새로운 Evenkeel을 사용하거나 쿠버네티스 릴리스 노트를 직접 확인하세요",
        "the add-on …": "애드온 $1", "the tag of its image names no release": "이미지 태그에 릴리스 번호가 없습니다",
        "this Evenkeel does not know that release": "이 Evenkeel은 그 릴리스를 알지 못합니다",
        "see which Kubernetes its makers support: …": "개발사가 지원하는 쿠버네티스 버전을 확인하세요: $1",
        "the runtime … … is made only for the same minor of Kubernetes": "런타임 $1 $2 버전은 같은 마이너 버전의 Kubernetes만 지원합니다",
        "upgrade the runtime with each minor, in a step of your playbook": "플레이북에 단계를 넣어 마이너 버전마다 런타임을 업그레이드하세요",
        "the nodes do not report their build, so it is unknown whether they run …":
            "노드가 빌드 번호를 알리지 않아 $1 버전인지 알 수 없습니다",
        "choose a later patch release, or install this build by hand": "이후 패치 릴리스를 선택하거나 이 빌드를 직접 설치하세요",
        "… goes for good, and takes the copies of data with it that … keeps there":
            "$1 노드가 완전히 빠지면 그곳에 있는 $2의 데이터 복제본도 사라집니다",
        "move these copies away first, or let them be rebuilt before the next node goes":
            "복제본을 먼저 옮기거나, 다음 노드를 빼기 전에 재구성이 끝나기를 기다리세요",
        "is the only one behind a Service": "Service 뒤의 유일한 파드입니다",
        "are each the only one behind a Service": "Service 뒤의 유일한 파드입니다",
        "the Service … selects only …, and is down until that pod is back or another has its role":
            "$1 Service는 $2 파드만 선택하므로, 그 파드가 돌아오거나 다른 파드가 역할을 맡을 때까지 중단됩니다",
        "holds a Lease for a role": "역할을 위한 Lease를 갖고 있습니다",
        "hold Leases for roles": "역할을 위한 Lease를 갖고 있습니다",
        "… loses the Lease … while the API on … is away: if it announces an address, requests from outside stop":
            "$3 노드의 API가 멈춘 동안 $1 노드는 $2 Lease를 잃습니다. 이 노드가 주소를 알리고 있다면 외부 요청이 끊깁니다",
        "… holds the Lease …: its role, such as a floating address, must move when it leaves":
            "$1 노드가 $2 Lease를 갖고 있습니다. 이 노드가 빠지면 유동 주소 같은 역할이 옮겨져야 합니다",
        "… goes for good, and its address is in …": "완전히 빠질 $1 노드의 주소가 다음 설정에 있습니다: $2",
        "… does not answer while it is out, and is the only address in …":
            "$1 노드는 빠져 있는 동안 응답하지 않는데, 다음 설정에는 이 주소만 있습니다: $2",
        "give that setting an address that does not depend on this node": "그 설정에 이 노드와 무관한 주소를 넣으세요",
        "… also upgrades what it packages, with its first server: …": "$1의 첫 서버를 업그레이드할 때 내장 구성 요소도 함께 바뀝니다: $2",
        "read in its release notes which versions come, and whether your settings fit them":
            "릴리스 노트에서 새 버전을 확인하고, 지금 설정이 그 버전에 맞는지 살펴보세요",
        "while the API on … is away, the holders of these Leases stop: …":
            "$1 노드의 API가 멈춘 동안 다음 Lease를 가진 프로그램이 멈춥니다: $2",
        "has data that is not healthy": "정상이 아닌 데이터가 있습니다",
        "have data that is not healthy": "정상이 아닌 데이터가 있습니다",
        "the data of …… is not healthy now (…): … may have its last copy":
            "$1$2의 데이터가 지금 정상이 아닙니다($3). $4 노드에 마지막 복제본이 있을 수 있습니다",
        "no operator shows the recovery of ……, so a Ready pod counts as recovered":
            "$1$2의 복구 상태를 알려 주는 오퍼레이터가 없어, 파드가 Ready이면 복구된 것으로 봅니다",
        "if its pods are Ready before their data is in sync, add a gate to the settings":
            "데이터가 동기화되기 전에 파드가 Ready가 된다면 설정에 게이트를 추가하세요",
        "an eviction of … fails its Job, and whether … restarts then could not be read":
            "$1 파드를 축출하면 잡이 실패하는데, 그때 $2의 재시작 여부는 읽지 못했습니다",
        "let the plan read jobsets, or use --jobs wait:DURATION": "계획이 jobsets를 읽게 하거나 --jobs wait:DURATION을 쓰세요",
        "… restarts as a whole with each drain, and has too few restarts left for …":
            "$1: 드레인할 때마다 전체가 재시작하는데, 남은 재시작 횟수가 $2에 모자랍니다",
        "… restarts as a whole with each drain": "$1: 드레인할 때마다 전체가 재시작합니다",
        "… has data, and may start with a newer image: it pulls … at each start":
            "$1 파드는 데이터를 갖고 있는데, 시작할 때마다 $2 이미지를 받으므로 더 새 이미지로 시작할 수 있습니다",
        "… manages …: its health check may delete a machine that is not Ready for some minutes, as in a reboot. Evenkeel cannot see whether it has one":
            "$1에서 $2를 관리합니다. 재부팅 등으로 몇 분 동안 Ready가 아닌 머신은 헬스 체크가 삭제할 수 있습니다. 헬스 체크가 있는지는 Evenkeel이 확인할 수 없습니다",
        "in the management cluster, give their Machines the annotation cluster.x-k8s.io/skip-remediation until the run ends":
            "실행이 끝날 때까지 관리 클러스터에서 해당 Machine에 cluster.x-k8s.io/skip-remediation 어노테이션을 붙이세요",
        "… adds a node only for a Pending pod: create an idle pod of that size, and plan again when the node is Ready":
            "$1에서는 Pending 파드가 있을 때만 노드를 추가합니다. 같은 크기의 빈 파드를 만들고, 노드가 Ready가 되면 다시 계획하세요",
        "… adds a node only for a Pending pod: create an idle pod of that size, and plan again when the node is Ready, or …":
            "$1에서는 Pending 파드가 있을 때만 노드를 추가합니다. 같은 크기의 빈 파드를 만들고, 노드가 Ready가 되면 다시 계획하세요. 또는 $2",
        "will come back with another image": "다른 이미지로 다시 시작됩니다",
        "… runs the image …, and its next pod gets …": "$1: 지금은 $2 이미지를 실행하지만, 다음 파드는 $3 이미지를 받습니다",
        "write the present image into the pod's template first, or make sure that the other one may start now":
            "먼저 현재 이미지를 파드 템플릿에 적으세요. 또는 다른 이미지가 지금 시작되어도 되는지 확인하세요",
        "will come back with less memory": "더 적은 메모리로 다시 시작됩니다",
        "… was resized in place: its container … has …, and gets … in the next pod":
            "$1: 실행 중에 크기가 조정되었습니다. 컨테이너 $2의 크기는 지금 $3이고, 다음 파드에서는 $4입니다",
        "write the present size into the pod's template first, or make sure that the smaller one is enough":
            "먼저 현재 크기를 파드 템플릿에 반영하거나, 더 작은 크기로 충분한지 확인하세요",
        "Evenkeel's own limit for …": "$1에 대한 Evenkeel 자체",
        "… has its own work pending on … (…)": "$1: $2에 자체 작업이 대기 중입니다($3)",
        "let it finish first, or pause it: it may drain a node beside the run":
            "그 작업이 끝나기를 기다리거나 잠시 멈추세요. 실행 중에 다른 노드를 드레인할 수 있습니다",
        "test beforehand that another node takes this role over": "다른 노드가 이 역할을 넘겨받는지 미리 시험하세요",
        "change it first, and the kubeconfig files of the nodes too: otherwise they lose the API, and none can join":
            "이 값과 노드의 kubeconfig 파일을 먼저 바꾸세요. 그러지 않으면 노드가 API에 닿지 못하고 새 노드도 합류할 수 없습니다",
        "… may start with another image: … has … with another digest":
            "$1 파드가 다른 이미지로 시작할 수 있습니다. $2 노드의 $3 이미지는 다이제스트가 다릅니다",
        "pin the digest that it runs now": "지금 실행 중인 다이제스트로 고정하세요",
        "… is down already: it waits for …, which somebody has cordoned": "$1 파드는 이미 중단되어, 다른 사람이 코든한 $2 노드를 기다립니다",
        "has a broken pod already": "이미 고장 난 파드가 있습니다",
        "have broken pods already": "이미 고장 난 파드가 있습니다",
        "… is broken already on …, so pods that need it may fail there":
            "$1: $2 노드에서 이미 고장 나 있어, 이를 필요로 하는 파드가 그곳에서 실패할 수 있습니다",
        "repair it first, unless this maintenance is the repair": "이번 유지보수가 그 수리가 아니라면 먼저 고치세요",
        "the API server refuses its next pod: …": "API 서버가 다음 파드를 거부합니다: $1",
        "correct the pod's template, or the rule that refuses it": "파드 템플릿이나 이를 거부하는 규칙을 고치세요",
        "check other add-ons yourself": "그 밖의 애드온은 직접 확인하세요",
        "… are not served by this API: their rules are not applied": "$1: 이 API에서 제공하지 않아서 해당 규칙을 적용하지 않습니다",
        "… are not served by this API: their rules are not applied (and … more like it)":
            "$1: 이 API에서 제공하지 않아서 해당 규칙을 적용하지 않습니다 (비슷한 항목 $2개 더 있음)",
        "the snapshot does not say whether … are Ready: they are taken to be":
            "스냅샷에 Ready 여부가 없습니다($1). 모두 Ready라고 가정합니다",
        "the waiver of … for … ended on …": "예외 승인 $1 ($2): $3에 끝났습니다",
        "the waiver of … for … meets no obstacle": "예외 승인 $1 ($2): 해당하는 문제가 없습니다",
        "the waiver of … for … does not count: no … can wait for a node that is not to come back":
            "예외 승인 $1 ($2): 적용되지 않습니다. 노드가 복귀하지 않으므로 $3 대기는 불가능합니다",
        "the waiver of … for … does not count: no waiver helps against this obstacle":
            "예외 승인 $1 ($2): 적용되지 않습니다. 이 문제는 예외로 승인할 수 없습니다",
        "the waiver of … for … (…) expired at … and counts for nothing": "예외 승인 $1 ($2, $3): $4에 만료되어 적용되지 않습니다",
        "…, who makes this plan: it takes part, and stays cordoned afterwards":
            "$1. 계획 작성자의 코든이므로 작업에 포함하며, 작업 뒤에도 코든된 채로 둡니다",
        "…; waived until …: …": "$1. $2까지 예외로 승인됨: $3",
    ]

    /// The Korean texts of the advice for pods that fit on no other node.
    private static let schedulingAdvice: [String: String] = [
        "add a node": "노드를 추가하세요", "add a node, or …": "노드를 추가하세요. 또는 $1",
        "bring … back to service first": "먼저 $1 노드를 서비스에 복귀시키세요",
        "bring … back to service first, or …": "먼저 $1 노드를 서비스에 복귀시키세요. 또는 $2",
        "bring … back to service first, or …, or …": "먼저 $1 노드를 서비스에 복귀시키세요. 또는 $2. 또는 $3",
        "bring another node back to service first": "먼저 다른 노드를 서비스에 복귀시키세요",
        "bring another node back to service first, or …": "먼저 다른 노드를 서비스에 복귀시키세요. 또는 $1",
        "give the other nodes the label …": "다른 노드에 레이블 $1 항목을 추가하세요",
        "give the other nodes the label …, or …": "다른 노드에 레이블 $1 항목을 추가하세요. 또는 $2",
        "add a node without the taint, or let the pod tolerate it…": "테인트가 없는 노드를 추가하거나, 파드에 톨러레이션을 추가하세요$1",
        "add a node without the taint, or let the pod tolerate it…, or …":
            "테인트가 없는 노드를 추가하거나, 파드에 톨러레이션을 추가하세요$1. 또는 $2",
        "upgrade another node that it may run on first": "파드를 실행할 수 있는 다른 노드를 먼저 업그레이드하세요",
        "upgrade another node that it may run on first, or …": "파드를 실행할 수 있는 다른 노드를 먼저 업그레이드하세요. 또는 $1",
        "add a node with …": "조건에 맞는 노드를 추가하세요: $1", "add a node with …, or …": "조건에 맞는 노드를 추가하세요: $1. 또는 $2",
        "add another node with …": "조건에 맞는 노드를 하나 더 추가하세요: $1",
        "add another node with …, or …": "조건에 맞는 노드를 하나 더 추가하세요: $1. 또는 $2",
        "add a node from where they can be reached": "볼륨에 접근할 수 있는 노드를 추가하세요",
        "add a node from where they can be reached, or …": "볼륨에 접근할 수 있는 노드를 추가하세요. 또는 $1",
        "widen the pod's node affinity, or add a node that it matches": "파드의 노드 어피니티를 넓히거나, 조건에 맞는 노드를 추가하세요",
        "widen the pod's node affinity, or add a node that it matches, or …":
            "파드의 노드 어피니티를 넓히거나, 조건에 맞는 노드를 추가하세요. 또는 $1",
        "give another node the label …, or take it out of the pod's nodeSelector…":
            "다른 노드에 $1 레이블을 추가하거나, 파드의 nodeSelector에서 빼세요$2",
        "give another node the label …, or take it out of the pod's nodeSelector…, or …":
            "다른 노드에 $1 레이블을 추가하거나, 파드의 nodeSelector에서 빼세요$2. 또는 $3",
        ", in the … … that manages the pod": " (파드를 관리하는 $1 $2에서)",
        "let Rook see to it: its operator lets the storage pods of one node go together":
            "Rook에 맡기세요. 오퍼레이터가 한 노드의 스토리지 파드를 함께 내보냅니다",
        "let Rook see to it: its operator lets the storage pods of one node go together, or …":
            "Rook에 맡기세요. 오퍼레이터가 한 노드의 스토리지 파드를 함께 내보냅니다. 또는 $1",
        "remove the OSD from Ceph first: mark it out, and purge it once its data has moved":
            "먼저 Ceph에서 OSD를 제거하세요. out으로 표시하고, 데이터가 옮겨지면 purge하세요",
        "remove the OSD from Ceph first: mark it out, and purge it once its data has moved, or …":
            "먼저 Ceph에서 OSD를 제거하세요. out으로 표시하고, 데이터가 옮겨지면 purge하세요. 또는 $1",
        "let its operator move it: change where it may run in the … …": "오퍼레이터가 옮기게 하세요. 실행할 수 있는 위치를 $1 $2에서 변경하세요",
        "let its operator move it: change where it may run in the … …, or …":
            "오퍼레이터가 옮기게 하세요. 실행할 수 있는 위치를 $1 $2에서 변경하세요. 또는 $3",
        "take kubernetes.io/hostname out of the pod's nodeSelector, if it can run elsewhere":
            "다른 곳에서도 실행할 수 있다면 파드의 nodeSelector에서 kubernetes.io/hostname을 빼세요",
        "take kubernetes.io/hostname out of the pod's nodeSelector, if it can run elsewhere, or …":
            "다른 곳에서도 실행할 수 있다면 파드의 nodeSelector에서 kubernetes.io/hostname을 빼세요. 또는 $1",
        "add a node, or plan again once others have joined": "노드를 추가하거나, 다른 노드가 참여한 뒤에 다시 계획하세요",
        "add a node, or plan again once others have joined, or …": "노드를 추가하거나, 다른 노드가 참여한 뒤에 다시 계획하세요. 또는 $1",
        "let the driver run on another node as well": "드라이버를 다른 노드에서도 실행하세요",
        "let the driver run on another node as well, or …": "드라이버를 다른 노드에서도 실행하세요. 또는 $1",
        "add a node of that size, or lower …": "그만한 크기의 노드를 추가하거나, 요청량을 줄이세요: $1",
        "add a node of that size, or lower …, or …": "그만한 크기의 노드를 추가하거나, 요청량을 줄이세요: $1. 또는 $2",
        "the pod's requests": "파드의 requests",
        "add a node or free that much, and plan again": "노드를 추가하거나 그만큼 자리를 비운 뒤 다시 계획하세요",
        "add a node or free that much, and plan again, or …": "노드를 추가하거나 그만큼 자리를 비운 뒤 다시 계획하세요. 또는 $1",
        "add a node it may run on, or make the anti-affinity a preferred one":
            "실행할 수 있는 노드를 추가하거나, 안티어피니티를 preferred로 바꾸세요",
        "add a node it may run on, or make the anti-affinity a preferred one, or …":
            "실행할 수 있는 노드를 추가하거나, 안티어피니티를 preferred로 바꾸세요. 또는 $1",
        "add a node it may run on, or scale the …s down by one, or make the anti-affinity a preferred one":
            "실행할 수 있는 노드를 추가하거나, $1 수를 하나 줄이거나, 안티어피니티를 preferred로 바꾸세요",
        "add a node it may run on, or scale the …s down by one, or make the anti-affinity a preferred one, or …":
            "실행할 수 있는 노드를 추가하거나, $1 수를 하나 줄이거나, 안티어피니티를 preferred로 바꾸세요. 또는 $2",
        "raise maxSkew, or let the spread be ScheduleAnyway for the maintenance":
            "작업하는 동안 maxSkew를 높이거나, 분배 규칙을 ScheduleAnyway로 바꾸세요",
        "raise maxSkew, or let the spread be ScheduleAnyway for the maintenance, or …":
            "작업하는 동안 maxSkew를 높이거나, 분배 규칙을 ScheduleAnyway로 바꾸세요. 또는 $1",
        """
        repair …, or delete its Node object if it is gone; or raise maxSkew, or let the spread be ScheduleAnyway for the \
        maintenance
        """:
            "$1 노드를 복구하거나, 없어진 노드라면 Node 오브젝트를 삭제하세요. 또는 작업하는 동안 maxSkew를 높이거나, 분배 규칙을 ScheduleAnyway로 바꾸세요",
        """
        repair …, or delete its Node object if it is gone; or raise maxSkew, or let the spread be ScheduleAnyway for the \
        maintenance, or …
        """:
            "$1 노드를 복구하거나, 없어진 노드라면 Node 오브젝트를 삭제하세요. 또는 작업하는 동안 maxSkew를 높이거나, 분배 규칙을 ScheduleAnyway로 바꾸세요. 또는 $2",
        "let more of those pods run elsewhere, or make the affinity a preferred one":
            "필요한 파드를 다른 노드에도 더 실행하거나, 어피니티를 preferred로 바꾸세요",
        "let more of those pods run elsewhere, or make the affinity a preferred one, or …":
            "필요한 파드를 다른 노드에도 더 실행하거나, 어피니티를 preferred로 바꾸세요. 또는 $1",
        "add a node, or free the port on another one": "노드를 추가하거나, 다른 노드에서 포트를 비우세요",
        "add a node, or free the port on another one, or …": "노드를 추가하거나, 다른 노드에서 포트를 비우세요. 또는 $1",
        "let one pod use the volume, or give it the access mode ReadWriteMany":
            "볼륨을 파드 하나만 쓰게 하거나, 접근 모드를 ReadWriteMany로 바꾸세요",
        "let one pod use the volume, or give it the access mode ReadWriteMany, or …":
            "볼륨을 파드 하나만 쓰게 하거나, 접근 모드를 ReadWriteMany로 바꾸세요. 또는 $1",
        "allow as many evictions at once as there are such pods": "이런 파드의 수만큼 동시에 축출할 수 있게 하세요",
        "allow as many evictions at once as there are such pods, or …": "이런 파드의 수만큼 동시에 축출할 수 있게 하세요. 또는 $1",
        "allow as many evictions at once as there are such pods, or scale them down to one for the maintenance":
            "이런 파드의 수만큼 동시에 축출할 수 있게 하거나, 점검하는 동안 하나로 줄이세요",
        "allow as many evictions at once as there are such pods, or scale them down to one for the maintenance, or …":
            "이런 파드의 수만큼 동시에 축출할 수 있게 하거나, 점검하는 동안 하나로 줄이세요. 또는 $1",
        "create the claim …, or take it out of the pod": "$1 클레임을 만들거나, 파드에서 빼세요",
        "create the claim …, or take it out of the pod, or …": "$1 클레임을 만들거나, 파드에서 빼세요. 또는 $2",
        "look at the events of claim …": "$1 클레임의 이벤트를 확인하세요",
        "look at the events of claim …, or …": "$1 클레임의 이벤트를 확인하세요. 또는 $2",
        "let only one pod use …, or give it the access mode ReadWriteMany":
            "$1 클레임을 파드 하나만 쓰게 하거나, 접근 모드를 ReadWriteMany로 바꾸세요",
        "let only one pod use …, or give it the access mode ReadWriteMany, or …":
            "$1 클레임을 파드 하나만 쓰게 하거나, 접근 모드를 ReadWriteMany로 바꾸세요. 또는 $2",
        "add a node where the StorageClass makes volumes, or allow it more places":
            "StorageClass가 볼륨을 만들 수 있는 노드를 추가하거나, StorageClass가 허용하는 위치를 늘리세요",
        "add a node where the StorageClass makes volumes, or allow it more places, or …":
            "StorageClass가 볼륨을 만들 수 있는 노드를 추가하거나, StorageClass가 허용하는 위치를 늘리세요. 또는 $1",
        "add a node where the volume can be reached, or move its data": "볼륨에 접근할 수 있는 노드를 추가하거나, 데이터를 옮기세요",
        "add a node where the volume can be reached, or move its data, or …":
            "볼륨에 접근할 수 있는 노드를 추가하거나, 데이터를 옮기세요. 또는 $1",
        "move the data to a volume that other nodes reach": "다른 노드에서도 접근할 수 있는 볼륨으로 데이터를 옮기세요",
        "move the data to a volume that other nodes reach, or …": "다른 노드에서도 접근할 수 있는 볼륨으로 데이터를 옮기세요. 또는 $1",
        """
        if the other pods of … … have the same data, cordon … and run `kubectl -n … delete pvc/… pod/… --wait=false`: the next \
        pod copies it to a new volume; if they do not, take a volume that other nodes reach
        """:
            """
        $1 $2의 다른 파드에 같은 데이터가 있다면, $3 노드를 코든하고 `kubectl -n $4 delete pvc/$5 pod/$6 --wait=false` 명령을 실행하세요. 다음 파드가 새 볼륨으로 \
        데이터를 복사합니다. 같은 데이터가 없다면, 다른 노드에서도 접근할 수 있는 볼륨을 쓰세요
        """,
        """
        if the other pods of … … have the same data, cordon … and run `kubectl -n … delete pvc/… pod/… --wait=false`: the next \
        pod copies it to a new volume; if they do not, take a volume that other nodes reach, or …
        """:
            """
        $1 $2의 다른 파드에 같은 데이터가 있다면, $3 노드를 코든하고 `kubectl -n $4 delete pvc/$5 pod/$6 --wait=false` 명령을 실행하세요. 다음 파드가 새 볼륨으로 \
        데이터를 복사합니다. 같은 데이터가 없다면, 다른 노드에서도 접근할 수 있는 볼륨을 쓰세요. 또는 $7
        """,
        "give the webhook a second replica on another node, if it can run twice":
            "두 개로 실행할 수 있다면 다른 노드에 웹훅의 두 번째 레플리카를 두세요",
        "remove the taint from …": "$1 노드에서 테인트를 제거하세요", "give … the label …": "$1 노드에 레이블 $2 항목을 추가하세요",
        "set the nodeSelector … for its pods, or give … a taint": "파드에 nodeSelector $1 항목을 설정하거나, $2 노드에 테인트를 추가하세요",
        "load … on …": "$2 노드에 이미지를 올려 두세요: $1",
        "load … on …, or let its pods pull it (imagePullPolicy: IfNotPresent)":
            "$2 노드에 이미지를 올려 두거나($1), 파드가 내려받게 하세요(imagePullPolicy: IfNotPresent)",
        "make sure that its images are built for that as well, or add a node with …":
            "이미지가 그 아키텍처용으로도 빌드되어 있는지 확인하거나, $1 노드를 추가하세요",
        "let the … … allow …": "$1 $2에서 $3개까지 허용하세요",
        "let the … … allow …, which takes their majority for that time": "$1 $2에서 $3개까지 허용하세요. 다만 그동안 과반수를 잃습니다",
        "allow … with --default-budget …": "--default-budget $2 옵션으로 $1개까지 허용하세요",
        "allow … with --default-budget …, which takes their majority for that time":
            "--default-budget $2 옵션으로 $1개까지 허용하세요. 다만 그동안 과반수를 잃습니다",
        "give … a PDB with maxUnavailable …": "$1에 maxUnavailable $2 설정의 PDB를 만드세요",
        "give … a PDB with maxUnavailable …, which takes their majority for that time":
            "$1에 maxUnavailable $2 설정의 PDB를 만드세요. 다만 그동안 과반수를 잃습니다",
        "let … allow as many as there are on …, or scale them down for the maintenance":
            "$1 한도를 $2 노드에 있는 수만큼 늘리거나, 점검하는 동안 수를 줄이세요",
        "nothing, if that is acceptable; otherwise …": "문제가 없다면 조치하지 않아도 됩니다. 그렇지 않으면 $1",
        "choose a quiet time for the outage; or …": "사용이 적은 시간대를 고르세요. 또는 $1",
        """
        choose a quiet time for the outage; or …. Its members start one after another: if each waits for the others, set \
        podManagementPolicy: Parallel
        """:
            "사용이 적은 시간대를 고르세요. 또는 $1. 멤버는 하나씩 차례로 시작합니다. 서로를 기다리는 멤버라면 podManagementPolicy: Parallel로 설정하세요",
        "nothing to do while the waiver holds": "예외 승인이 유효한 동안은 할 일이 없습니다",
    ]

    /// The Korean texts of the advice for problems with PDBs.
    private static let budgetAdvice: [String: String] = [
        "repair … first, or accept that fewer are healthy for a short time": "먼저 $1 파드를 복구하거나, 잠시 정상 파드가 줄어드는 것을 감수하세요",
        """
        nothing, if Longhorn has more replicas by now; otherwise set its node-drain-policy to \
        block-for-eviction-if-contains-last-replica, which moves them first
        """:
            """
        지금은 Longhorn 레플리카가 더 있다면 할 일이 없습니다. 그렇지 않으면 node-drain-policy를 block-for-eviction-if-contains-last-replica로 설정하여 \
        레플리카를 먼저 옮기게 하세요
        """,
        "take out its waiver, by which a run would delete pods before … is ready for it":
            "예외 승인을 삭제하세요. 그대로 두면 $1 측의 준비가 끝나기 전에 파드가 삭제됩니다",
        "nothing: … sees to it": "할 일이 없습니다. $1에서 처리합니다",
        """
        plan again in a minute; if it stays so, its conditions say why: minAvailable as a number also counts pods without a \
        controller
        """:
            "잠시 뒤에 다시 계획하세요. 계속 그렇다면 PDB의 conditions에서 원인을 확인하세요. minAvailable을 숫자로 지정하면 컨트롤러가 없는 파드도 셀 수 있습니다",
        "repair …, or remove it for good as … wants it": "$1 파드를 복구하거나, $2에서 권하는 방법으로 완전히 제거하세요",
        "wait until …, and plan again": "다음 조건이 될 때까지 기다린 뒤 다시 계획하세요: $1",
        "wait until the budget allows an eviction, and plan again": "PDB가 축출을 허용할 때까지 기다린 뒤 다시 계획하세요",
        "make the …s ready…": "모든 $1 상태를 Ready로 만드세요$2",
        ", or set unhealthyPodEvictionPolicy to AlwaysAllow": ". 또는 unhealthyPodEvictionPolicy를 AlwaysAllow로 설정하세요",
        "change its selector so that it selects no pod of a Job, or delete the Job once it has ended":
            "Job의 파드를 선택하지 않도록 PDB의 셀렉터를 바꾸거나, Job이 끝난 뒤 삭제하세요",
        """
        if its …s do work that ends, wait until they have ended; if they may be evicted, replace … with a whole number for \
        minAvailable
        """:
            "끝나는 작업을 하는 $1 때문이라면 끝날 때까지 기다리세요. 축출해도 된다면 $2 대신 minAvailable을 정수로 지정하세요",
        "wait until its …s are healthy": "모든 $1 상태가 정상이 될 때까지 기다리세요", "…, or add a replica": "$1. 또는 레플리카를 추가하세요",
        """
        … cannot end on …, which is not Ready: repair …, or free the pod if that machine is off: `evenkeel drain … --powered-off \
        …`
        """:
            "$1 파드가 Ready가 아닌 $2 노드에서 종료되지 못하고 있습니다. $3 노드를 복구하거나, 머신이 꺼져 있다면 파드를 풀어 주세요: `evenkeel drain $4 --powered-off $5`",
        "stop the virtual machine for the maintenance, or move its disk to a claim with ReadWriteMany":
            "점검하는 동안 가상 머신을 멈추거나, 디스크를 ReadWriteMany 클레임으로 옮기세요",
        "make its …s ready, then …": "먼저 모든 $1 상태를 Ready로 만드세요. 그다음 $2",
        "…, in the … … that manages the budget": "$1 (PDB를 관리하는 $2 $3에서)",
        "allow a default budget of at least 1": "기본 PDB를 1 이상으로 허용하세요",
        "let another pod of … take over its part first, or lower minAvailable":
            "먼저 $1의 다른 파드가 역할을 넘겨받게 하거나, minAvailable을 낮추세요",
        "lower minAvailable to …": "minAvailable을 $1까지 낮추세요",
        "lower minAvailable to …, as …": "minAvailable을 $1까지 낮추세요. $2",
        "… never runs two pods at once": "$1에서는 파드 두 개를 동시에 실행하지 않습니다",
        "a second replica would not have its data": "레플리카를 하나 더 두어도 데이터를 함께 쓰지 못합니다",
        "lower minAvailable to …, as another replica would find no place on another node":
            "minAvailable을 $1까지 낮추세요. 레플리카를 추가해도 다른 노드에 자리가 없습니다",
        "raise minReplicas of its HorizontalPodAutoscaler … to …, and maxReplicas if that is lower; or lower minAvailable":
            "HorizontalPodAutoscaler $1의 minReplicas를 $2까지 높이고, maxReplicas가 그보다 낮으면 함께 높이세요. 또는 minAvailable을 낮추세요",
        "raise the replicas to … …, or lower minAvailable": "$2 레플리카를 $1개로 늘리거나, minAvailable을 낮추세요",
        "in the … …": "$1 $2에서",
        "(with an autoscaler: its minReplicas)": "(오토스케일러가 있으면 minReplicas로)",
        "replace minAvailable with maxUnavailable 1": "minAvailable 대신 maxUnavailable 1을 쓰세요",
        "set maxUnavailable to 1": "maxUnavailable을 1로 설정하세요",
        "give its Cluster a second instance, or set enablePDB to false there":
            "Cluster에 두 번째 인스턴스를 추가하거나, 거기에서 enablePDB를 false로 설정하세요",
        "set numberOfInstances to 2 in its postgresql object": "postgresql 오브젝트에서 numberOfInstances를 2로 설정하세요",
        "correct its selector, or delete it": "셀렉터를 바로잡거나 삭제하세요",
        "nothing, if it is for …, which has 0 replicas; otherwise …": "레플리카가 0개인 $1에 쓰는 PDB라면 할 일이 없습니다. 그렇지 않으면 $2",
        "change the selectors so that only one of … selects these pods, or delete the others":
            "이 파드를 하나만 선택하도록 셀렉터를 바꾸거나($1), 나머지를 삭제하세요",
    ]

    /// The Korean texts of the advice for problems with pods, Jobs and webhooks.
    private static let podAdvice: [String: String] = [
        ", or make the anti-affinity a preferred one": ". 또는 안티어피니티를 preferred로 바꾸세요",
        "its DaemonSet would make it again right here": "DaemonSet이 바로 이 노드에 다시 만듭니다",
        "put it under a Deployment or a Job, or delete it": "Deployment나 Job으로 관리하거나, 삭제하세요",
        "copy the data to a new claim, and let the next pod use that": "데이터를 새 클레임으로 복사하고, 다음 파드가 그 클레임을 쓰게 하세요",
        "copy the data to a new claim, and keep the volume until then: …": "데이터를 새 클레임으로 복사하고, 그때까지 볼륨을 보존하세요: $1",
        "let the drain cordon its node and wait until it has ended: --jobs wait:30m":
            "드레인이 노드를 cordon한 뒤 파드가 끝날 때까지 기다리게 하세요: --jobs wait:30m",
        "has no controller: the drain waits for its end": "컨트롤러가 없어 드레인이 종료를 기다립니다",
        "have no controller: the drain waits for their end": "컨트롤러가 없어 드레인이 종료를 기다립니다",
        "… has no controller, so the drain waits until it has ended, and never evicts it":
            "$1: 컨트롤러가 없으므로 드레인은 파드가 끝날 때까지 기다리며, 축출하지 않습니다",
        "choose a time for --jobs in which it ends: if it runs longer, its node is not maintained":
            "파드가 끝날 수 있는 시간을 --jobs에 지정하세요. 더 오래 실행되면 그 노드는 유지보수하지 않습니다",
        "delete it": "삭제하세요",
        "use --jobs wait:DURATION": "--jobs wait:DURATION을 쓰세요",
        "ask its owner to take the annotation away, or waive it": "담당자에게 애너테이션을 지워 달라고 하거나, --waive로 예외를 승인하세요",
        "wait until it has ended, ask its owner to take the annotation away, or waive it":
            "끝날 때까지 기다리거나, 담당자에게 애너테이션을 지워 달라고 하거나, --waive로 예외를 승인하세요",
        "nothing, if its owner knows: its controller recreates it": "담당자가 알고 있다면 할 일이 없습니다. 컨트롤러가 다시 만듭니다",
        "nothing: the drain does not wait for …": "할 일이 없습니다. 드레인은 이런 파드를 기다리지 않습니다",
        "wait until it has ended, or let the drain wait for it: --jobs wait:30m":
            "끝날 때까지 기다리거나, 드레인이 기다리게 하세요(--jobs wait:30m)",
        """
        wait until it has ended, or let the drain wait for it: --jobs wait:30m. Its … pods may all stop when one of them does: \
        save a checkpoint first
        """:
            "끝날 때까지 기다리거나, 드레인이 기다리게 하세요(--jobs wait:30m). 파드 $1개 중 하나가 멈추면 모두 멈출 수 있으니, 먼저 체크포인트를 저장하세요",
        "nothing to do if it ends before the drain has waited as long as --jobs says":
            "--jobs로 정한 시간 안에 끝난다면 할 일이 없습니다",
        """
        nothing to do if it ends before the drain has waited as long as --jobs says. Its … pods may all stop when one of them \
        does: save a checkpoint first
        """:
            "--jobs로 정한 시간 안에 끝난다면 할 일이 없습니다. 파드 $1개 중 하나가 멈추면 모두 멈출 수 있으니, 먼저 체크포인트를 저장하세요",
        "make sure that the controller of … replaces evicted pods": "$1 컨트롤러가 축출된 파드를 다시 만드는지 확인하세요",
        "nothing, if the priorities are meant so; otherwise add a node with room for …":
            "의도한 우선순위라면 할 일이 없습니다. 그렇지 않으면 $1 파드가 들어갈 노드를 추가하세요",
        """
        accept the outage, if its runStrategy is Always or RerunOnFailure: otherwise it stays off; or give it disks with \
        ReadWriteMany and the evictionStrategy LiveMigrateIfPossible
        """:
            """
        runStrategy가 Always나 RerunOnFailure라면 중단을 감수하세요. 다른 값이면 꺼진 채로 남습니다. 또는 디스크를 ReadWriteMany로 바꾸고 evictionStrategy를 \
        LiveMigrateIfPossible로 설정하세요
        """,
        "choose a quiet time for the outage; or let it run on a second node as well":
            "사용이 적은 시간대를 고르세요. 또는 두 번째 노드에서도 실행하세요",
        "choose a quiet time for it": "사용이 적은 시간대를 고르세요",
        "except its own namespace from the webhook, or choose a quiet time for it":
            "웹훅의 대상에서 자체 네임스페이스를 제외하거나, 사용이 적은 시간대를 고르세요",
        "give it a second replica for the maintenance, if it can run twice, or choose a quiet time for it":
            "두 개로 실행할 수 있다면 작업하는 동안 레플리카를 하나 더 두거나, 사용이 적은 시간대를 고르세요",
        """
        give it a second replica for the maintenance, if it can run twice, or except its own namespace from the webhook, or choose \
        a quiet time for it
        """:
            "두 개로 실행할 수 있다면 작업하는 동안 레플리카를 하나 더 두거나, 웹훅의 대상에서 자체 네임스페이스를 제외하거나, 사용이 적은 시간대를 고르세요",
        "let one of them run on another node, or choose a quiet time for it": "그중 하나를 다른 노드에서 실행하거나, 사용이 적은 시간대를 고르세요",
        "let one of them run on another node, or except its own namespace from the webhook, or choose a quiet time for it":
            "그중 하나를 다른 노드에서 실행하거나, 웹훅의 대상에서 자체 네임스페이스를 제외하거나, 사용이 적은 시간대를 고르세요",
        "make sure that it is scratch data, or use a persistent volume": "지워져도 되는 임시 데이터인지 확인하거나, 퍼시스턴트 볼륨을 쓰세요",
        "accept the outage, and choose a quiet time for it: a second replica would not have its data":
            "중단을 감수하고 사용이 적은 시간대를 고르세요. 레플리카를 하나 더 두어도 데이터를 함께 쓰지 못합니다",
        "accept the outage, and choose a quiet time for it": "중단을 감수하고 사용이 적은 시간대를 고르세요",
        "allow Evenkeel to patch and delete pods (docs/rbac-start-first.yaml), so that its new pod starts before the old one stops":
            "기존 파드가 멈추기 전에 새 파드가 시작되도록 Evenkeel에 파드 patch 및 delete 권한을 부여하세요(docs/rbac-start-first.yaml)",
        "if it can run twice, add --start-first, so that its new pod starts before the old one stops":
            "두 개로 실행할 수 있다면 --start-first를 추가하여 기존 파드가 멈추기 전에 새 파드를 시작하세요",
        "…; or add a replica": "$1. 또는 레플리카를 추가하세요",
        "let the run read its health (docs/rbac-owner-health.yaml), or wait for it with a gate in the settings: …":
            "실행 중에 상태를 읽을 수 있게 하거나(docs/rbac-owner-health.yaml), 설정의 게이트로 기다리세요: $1",
        "accept the outage; if it can run twice, add a replica first": "중단을 감수하세요. 두 개로 실행할 수 있다면 먼저 레플리카를 추가하세요",
        "…, in the … … that manages the …": "$1 ($4 관리 주체인 $2 $3에서)",
        "…: set minReplicas of its HorizontalPodAutoscaler … to 2":
            "$1. HorizontalPodAutoscaler $2의 minReplicas를 2로 설정하면 됩니다",
        "…, where the number of the … … is set": "$1 ($2 $3의 수를 정하는 곳에서)", "…: …": "$1: $2", "…: …: …": "$1: $2. $3",
        "wait until the Jobs have ended, or let the drain wait for them: --jobs wait:30m":
            "Job이 끝날 때까지 기다리거나, 드레인이 기다리게 하세요(--jobs wait:30m)",
        "nothing to do if the Jobs end in time": "Job이 제때 끝난다면 할 일이 없습니다",
        "plan again once the Job has ended, or give it more time with --jobs wait:DURATION":
            "Job이 끝난 뒤에 다시 계획하거나, --jobs wait:DURATION으로 시간을 더 주세요",
        "use --jobs wait:DURATION, or raise its limit: …": "--jobs wait:DURATION을 쓰거나, 한도를 높이세요: $1",
        "use --jobs wait:DURATION; in later Jobs, let the first rule of podFailurePolicy ignore DisruptionTarget":
            "--jobs wait:DURATION을 쓰세요. 앞으로 만들 Job에서는 podFailurePolicy의 첫 규칙이 DisruptionTarget을 무시하게 하세요",
        "have the unseal keys ready, and unseal each new pod: …": "봉인 해제 키를 준비해 두고, 새 파드마다 봉인을 해제하세요: $1",
        "keep them together with a required podAffinity (topologyKey kubernetes.io/hostname)":
            "required podAffinity(topologyKey kubernetes.io/hostname)로 같은 노드에 두세요",
        "set timeouts.drain to more than …, or waive it if the … ends sooner in practice":
            "timeouts.drain을 $1보다 길게 설정하세요. 실제로는 $2 종료가 더 빠르다면 --waive로 예외를 승인하세요",
        "set timeouts.drain to more than …, or waive it if the …s end sooner in practice":
            "timeouts.drain을 $1보다 길게 설정하세요. 실제로는 모든 $2 종료가 더 빠르다면 --waive로 예외를 승인하세요",
        "nothing, if it ends sooner in practice; otherwise set timeouts.drain to more than …":
            "실제로 더 빨리 끝난다면 할 일이 없습니다. 그렇지 않으면 timeouts.drain을 $1보다 길게 설정하세요",
        "look at its containers and volumes on …, and once they have ended: kubectl -n … delete pod … --force":
            "$1 노드에서 컨테이너와 볼륨을 확인하고, 모두 끝났으면 실행하세요: kubectl -n $2 delete pod $3 --force",
        "repair whoever is to remove its finalizer …, or remove it yourself":
            "파이널라이저를 제거해야 할 프로그램을 복구하거나, 직접 제거하세요: $1",
        "use a newer Evenkeel, or waive the field if it has no say in scheduling: --waive \"unknown-field … …\"":
            "더 새로운 Evenkeel을 쓰거나, 배치와 관계없는 필드라면 예외를 승인하세요: --waive \"unknown-field $1 …\"",
        "waive the gate if a controller removes it: --waive \"scheduling-gate … …\"":
            "컨트롤러가 게이트를 제거한다면 예외를 승인하세요: --waive \"scheduling-gate $1 …\"",
        "take resourceclaims,resourceclaimtemplates,resourceslices,deviceclasses into the snapshot as well":
            "스냅샷에 resourceclaims,resourceclaimtemplates,resourceslices,deviceclasses도 포함하세요",
        "make sure that another node has such devices free, and waive it":
            "다른 노드에 그런 장치가 남아 있는지 확인한 뒤, --waive로 예외를 승인하세요",
        "make sure that … keeps no stricter rules than the default scheduler": "$1 스케줄러의 규칙이 기본 스케줄러보다 엄격하지 않은지 확인하세요",
        "let the work save its state first, or choose a quiet time for it": "먼저 작업 상태를 저장하거나, 사용이 적은 시간대를 고르세요",
        "let the StatefulSet update its pods first, or make sure that the update may happen now":
            "먼저 StatefulSet이 파드를 업데이트하게 하거나, 지금 업데이트해도 되는지 확인하세요",
        "correct the pod's template, or let the namespace have such pods: …": "파드의 템플릿을 고치거나, 네임스페이스에 이런 파드를 허용하세요: $1",
        "raise the quota (kubectl -n … edit resourcequota …), or scale another workload of the namespace down":
            "쿼터를 늘리거나(kubectl -n $1 edit resourcequota $2), 네임스페이스의 다른 워크로드를 줄이세요",
        """
        tie the pod to this machine by a nodeSelector, or give the PersistentVolume … a nodeAffinity by the label \
        kubernetes.io/hostname; waive it if the folder is the same on all nodes
        """:
            """
        nodeSelector로 파드를 이 머신에 고정하거나, PersistentVolume $1에 kubernetes.io/hostname 레이블로 nodeAffinity를 설정하세요. 모든 노드의 폴더가 같다면 \
        --waive로 예외를 승인하세요
        """,
        "wait until … is Ready; if it does not get there, repair it or roll the StatefulSet back":
            "$1 파드가 Ready가 될 때까지 기다리세요. 되지 않으면 파드를 복구하거나 StatefulSet을 롤백하세요",
        "wait until … is Ready; repair it if it does not get there": "$1 파드가 Ready가 될 때까지 기다리세요. 되지 않으면 복구하세요",
        "wait until … is Ready, and repair it if it does not get there": "$1 파드가 Ready가 될 때까지 기다리고, 되지 않으면 복구하세요",
        "find out why … does not end on …: look at its containers, volumes and finalizers":
            "$1 파드가 $2 노드에서 종료되지 않는 원인을 찾으세요. 컨테이너, 볼륨, 파이널라이저를 확인하세요",
        "repair …, where … cannot end; if that machine is off for good: …":
            "$2 파드가 종료되지 못하는 $1 노드를 복구하세요. 머신이 완전히 꺼졌다면: $3",
        """
        stop the virtual machine for the maintenance, or move its disk to a claim with ReadWriteMany; waive it if its \
        VirtualMachineInstance has no evictionStrategy: it then restarts on another node
        """:
            """
        점검하는 동안 가상 머신을 멈추거나, 디스크를 ReadWriteMany 클레임으로 옮기세요. VirtualMachineInstance에 evictionStrategy가 없다면 다른 노드에서 다시 시작하므로 \
        --waive로 예외를 승인하세요
        """,
        "scale it to 0 for the maintenance, with allow-if-replica-is-stopped as Longhorn's node-drain-policy":
            "점검하는 동안 0으로 줄이고, Longhorn의 node-drain-policy를 allow-if-replica-is-stopped로 설정하세요",
        "see why with `kubectl describe …`: mostly a quota, an admission policy or the pod's template":
            "`kubectl describe $1` 명령으로 원인을 확인하세요. 대개 쿼터, 어드미션 정책, 파드 템플릿 때문입니다",
        "use a nodeSelector in place of nodeName, or scale it to 0 for the maintenance":
            "nodeName 대신 nodeSelector를 쓰거나, 점검하는 동안 0으로 줄이세요",
        "…; if nobody needs the webhook any more: …": "$1. 웹훅이 더 이상 필요하지 않다면: $2",
        "install again what belongs to the Service …": "$1 Service에 필요한 것을 다시 설치하세요", "scale … up": "$1 레플리카를 늘리세요",
        "scale … up first": "먼저 $1 레플리카를 늘리세요",
        "make room for pending …s first, or delete them": "먼저 대기 중인 $1 자리를 마련하거나, 삭제하세요",
    ]

    /// The Korean texts of the advice for problems with nodes, versions and snapshots.
    private static let nodeAdvice: [String: String] = [
        "repair …, or skip it…": "$1 노드를 복구하거나, 작업에서 제외하세요$2",
        "; if its machine is off, `evenkeel drain … --powered-off …` lets its pods start elsewhere":
            ". 머신이 꺼져 있다면 `evenkeel drain $1 --powered-off $2` 명령으로 파드를 다른 곳에서 시작할 수 있습니다",
        "wait until … is Ready, and repair it if it does not get there; or cordon … until then":
            "$1 파드가 Ready가 될 때까지 기다리고, 되지 않으면 복구하세요. 또는 그때까지 $2 노드를 코든하세요",
        "ask who did, or wait until … is done with …": "누가 했는지 확인하거나, $2 노드에서 $1 작업이 끝날 때까지 기다리세요",
        "ask who did, then run `evenkeel uncordon … --owner nobody`, or leave it out":
            "누가 했는지 확인한 뒤 `evenkeel uncordon $1 --owner nobody` 명령을 실행하거나, 이 노드를 제외하세요",
        "nothing, if … may be gone before its turn; else leave it out with --skip …":
            "차례가 오기 전에 $1 노드가 없어져도 된다면 할 일이 없습니다. 그렇지 않으면 --skip $2 옵션으로 제외하세요",
        "… has failed there and needs help: see its logs, then plan again":
            "$1 작업이 그 노드에서 실패하여 조치가 필요합니다. 로그를 확인한 뒤 다시 계획하세요",
        "plan again once … is gone, or leave it out with --skip …": "$1 노드가 없어진 뒤에 다시 계획하거나, --skip $2 옵션으로 제외하세요",
        "plan again after that, or remove the annotation if the node is no longer needed":
            "그 뒤에 다시 계획하세요. 노드를 더 이상 쓰지 않는다면 애너테이션을 제거하세요",
        "wait until … is done with …, then plan again": "$2 노드에서 $1 작업이 끝날 때까지 기다린 뒤 다시 계획하세요",
        "give the node back with `evenkeel uncordon … --owner …`":
            "`evenkeel uncordon $1 --owner $2` 명령으로 노드를 서비스에 돌려놓으세요",
        "… if that run has ended, else resume it": "끝난 실행이라면 $1. 그렇지 않으면 실행을 재개하세요",
        "ask …, or …": "코든한 쪽($1)에 확인하세요. 또는 $2",
        "in that case carry this plan out by `evenkeel run PLAN --powered-off …`":
            "그런 경우에는 `evenkeel run PLAN --powered-off $1` 명령으로 이 계획을 실행하세요",
        "remove the obstacles of … first": "먼저 $1 노드의 문제를 해결하세요",
        "add --delete-node to this plan, or run `kubectl delete node …` once it is drained":
            "이 계획에 --delete-node를 추가하거나, 드레인이 끝난 뒤 `kubectl delete node $1` 명령을 실행하세요",
        "once it is drained, run … before you switch it off": "드레인이 끝나면 머신을 끄기 전에 실행하세요: $1",
        "if its machine is off, …": "머신이 꺼져 있다면 $1", "`k0s etcd leave` on it": "그 노드에서 `k0s etcd leave`",
        "run `k0s etcd leave --peer-address ADDRESS` on another controller":
            "다른 컨트롤러에서 `k0s etcd leave --peer-address ADDRESS`를 실행하세요",
        "`talosctl reset` for it": "그 노드를 대상으로 `talosctl reset`",
        "run `talosctl etcd remove-member` on another control-plane node":
            "다른 컨트롤 플레인 노드에서 `talosctl etcd remove-member`를 실행하세요",
        "`kubeadm reset` on it": "그 노드에서 `kubeadm reset`",
        "add --remove-etcd-member to `evenkeel run`, or --delete-node to this plan":
            "`evenkeel run`에 --remove-etcd-member를 추가하거나, 이 계획에 --delete-node를 추가하세요",
        "if these machines are no nodes of this cluster, add them to the settings: …":
            "이 머신들이 이 클러스터의 노드가 아니라면 설정에 추가하세요: $1",
        "maintain them by other means, or give the playbook a stage with `roles: […]`":
            "다른 방법으로 유지보수하거나, 플레이북에 `roles: [$1]` 스테이지를 추가하세요",
        "have …, or plan for an outage of the API": "$1 구성으로 늘리거나, API 중단에 대비하세요",
        "let the plan upgrade … too, or go one minor at a time": "$1 노드도 계획에 포함하거나, 마이너 버전을 하나씩 올리세요",
        "upgrade the controllers …, or let the plan do it: list them under `machines` in the settings, and use a playbook with steps for the role controller":
            "컨트롤러를 $1 업그레이드하세요. 또는 설정의 `machines`에 컨트롤러를 적고, controller 역할의 단계가 있는 플레이북을 사용하세요",
        "have three …s, or plan for an outage of the API": "$1 수를 세 대로 늘리거나, API 중단에 대비하세요",
        "repair … first": "먼저 $1 노드를 복구하세요",
        "ask who did, and wait until they are done": "누가 했는지 확인하고, 작업이 끝날 때까지 기다리세요",
        "repair … on … first: look at its log": "먼저 $2 노드의 $1 파드를 복구하세요. 로그를 확인하세요",
        "look at the kubelet of …, and at its static pods": "$1 노드의 kubelet과 스태틱 파드를 확인하세요",
        "look at the kubelet of …, and at its static pods in …": "$1 노드의 kubelet과 스태틱 파드($2)를 확인하세요",
        "wait until it has one, then plan again": "투표권이 생길 때까지 기다린 뒤 다시 계획하세요",
        "repair it first: look at the log of k3s or rke2-server on …":
            "먼저 복구하세요. $1 노드에서 k3s 또는 rke2-server의 로그를 확인하세요",
        "stop who uses it for that time, or move it to another address first": "그동안 사용을 멈추거나, 먼저 다른 주소로 옮기세요",
        "finish the API server's own upgrade first: take --emulated-version out of its flags":
            "먼저 API 서버의 업그레이드를 마치세요. 플래그에서 --emulated-version을 빼면 됩니다",
        "name the API server's version with --server-version, or add what `kubectl version -o json` writes to --snapshot":
            "--server-version으로 API 서버의 버전을 지정하거나, `kubectl version -o json`의 출력을 --snapshot에 추가하세요",
        "upgrade the managed control plane …": "관리형 컨트롤 플레인을 $1 업그레이드하세요",
        "upgrade the control plane …, or choose its nodes too": "컨트롤 플레인을 $1 업그레이드하거나, 그 노드도 함께 선택하세요",
        "to ….… first": "먼저 $1.$2 버전으로", "check the kubelet of …": "$1 노드의 kubelet을 확인하세요",
        "leave … out of the version…": "버전에서 $1 부분을 빼세요$2", ", or name a release of …": ". 또는 $1 릴리스를 지정하세요",
        "choose ….… or newer": "$1.$2 이상의 버전을 선택하세요",
        "choose … or newer, or skip …": "$1 이상의 버전을 선택하거나, $2 노드를 작업에서 제외하세요",
        "restart the workload of its pod after the upgrade: `kubectl rollout restart`":
            "업그레이드 뒤에 그 파드의 워크로드를 다시 시작하세요: `kubectl rollout restart`",
        "upgrade to ….… first": "먼저 $1.$2 버전으로 업그레이드하세요",
        "upgrade the workers to … or newer first": "먼저 워커 노드를 $1 이상의 버전으로 업그레이드하세요",
        "if the machine is gone, run `kubectl delete node …`; else upgrade it before it comes back":
            "머신이 없어졌다면 `kubectl delete node $1` 명령을 실행하세요. 그렇지 않으면 복귀하기 전에 업그레이드하세요",
        "upgrade … to … or newer before the control plane": "컨트롤 플레인보다 먼저 $1 노드를 $2 이상의 버전으로 업그레이드하세요",
        "plan on the live cluster with --ssh to have them checked, too": "이것도 확인하려면 실제 클러스터에서 --ssh로 계획하세요",
        "name it with … ….….PATCH, unless the playbook knows by itself": "플레이북이 스스로 정하지 않는다면 $1 $2.$3.PATCH로 지정하세요",
        "check the name, or wait until the machine has joined": "이름을 확인하거나, 머신이 클러스터에 참여할 때까지 기다리세요",
        "correct the name, or take the snapshot again": "이름을 바로잡거나, 스냅샷을 다시 만드세요",
        "correct the labels, or remove the pool": "레이블을 바로잡거나, 풀을 삭제하세요",
        "wait until … is Ready and schedulable": "$1 노드가 Ready가 되고 파드를 받을 수 있을 때까지 기다리세요",
        "empty it first: `evenkeel drain …`, then `evenkeel uncordon …`":
            "먼저 비우세요: `evenkeel drain $1`, 그다음 `evenkeel uncordon $2`",
        "maintain it by other means; --skip … ends this warning": "다른 방법으로 점검하세요. --skip $1 옵션을 쓰면 이 경고가 나오지 않습니다",
        "choose Linux nodes": "Linux 노드를 선택하세요", "check the selector and the names of the nodes": "셀렉터와 노드 이름을 확인하세요",
        "nothing to do": "할 일이 없습니다",
        "take it with kubectl get … -A -o json as well": "kubectl get $1 -A -o json으로 이것도 스냅샷에 포함하세요",
        "take it with `kubectl get … -o json`, which has their status": "상태가 들어 있는 `kubectl get … -o json`으로 스냅샷을 만드세요",
        "take the nodes and the pods at the same moment": "노드와 파드를 같은 시점에 읽으세요",
        "correct the ownerReferences": "ownerReferences를 바로잡으세요",
        "take the snapshot again, in one call": "명령 한 번으로 스냅샷을 다시 만드세요",
        "nothing, unless it should be part of the snapshot": "스냅샷에 들어가야 하는 파일이 아니라면 할 일이 없습니다",
        "bind a role that allows it": "권한이 있는 롤을 바인딩하세요",
        "nothing, unless the API should serve them": "API가 제공해야 하는 것이 아니라면 할 일이 없습니다",
        "renew it with a reason, or take it out": "이유를 적어 갱신하거나, 삭제하세요", "take it out": "삭제하세요",
        "remove the obstacle, or have it waived again": "문제를 해결하거나, 예외를 다시 승인받으세요",
    ]

    /// The Korean templates that combine several messages into one.
    private static let connectors: [String: String] = [
        "…": "$1", "… …": "$1: $2", "… … …": "$1 $2 $3", "………": "$1$2$3", "(…)": "($1)", "….…": "$1.$2", " and ": ", ",
    ]
}
