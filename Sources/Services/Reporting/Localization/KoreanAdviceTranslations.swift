/// The Korean texts about outages of applications, lost folders, pods that cannot wait, and mistyped input. The keys
/// have the form of `KoreanFindingTranslations`.
enum KoreanAdviceTranslations {
    static let translations: [String: String] = [
        "waves …": "웨이브 $1", "fix for …": "해결 방법($1)", "… and … more": "$1 외 $2개",
        "… (…)": "$1 ($2)", "1 background component": "백그라운드 구성 요소 1개",
        "… background components": "백그라운드 구성 요소 $1개",
        "… with 1 replica will be down for a short time": "$1: 레플리카가 1개뿐이어서 잠시 중단됩니다",
        "the application … will be down for a short time, because … of its workloads have 1 replica":
            "애플리케이션 $1: 워크로드 $2개의 레플리카가 1개뿐이어서 잠시 중단됩니다",
        "… applications will be down for a short time, because … of their workloads have 1 replica":
            "애플리케이션 $1개: 워크로드 $2개의 레플리카가 1개뿐이어서 잠시 중단됩니다",
        "also down for a short time:": "함께 잠시 중단됩니다:",
        "other fixes: see --verbose": "그 밖의 해결 방법은 --verbose로 확인하세요",
        "… will be down; …": "$1: 중단됩니다. $2",
        "… loses the … in …: that folder is an emptyDir": "$1: $3 폴더는 emptyDir이므로 그 안의 내용($2)을 잃습니다",
        "data": "데이터", "files": "파일",
        "give that folder a PersistentVolumeClaim, or save what you need from it first":
            "그 폴더에 PersistentVolumeClaim을 연결하거나, 필요한 내용을 먼저 저장하세요",
        ": it answers a webhook that must be asked before it can start again":
            ": 이 파드가 응답하는 웹훅이 없으면 이 파드를 다시 시작할 수 없습니다",
        "it alone answers the webhook …, without which its next pod cannot be created or placed":
            "이 파드만 웹훅 $1에 응답하며, 그 응답이 없으면 다음 파드를 만들거나 배치할 수 없습니다",
        "except its own namespace from the webhook": "웹훅의 대상에서 자체 네임스페이스를 제외하세요",
        "except its own namespace from the webhook, or give it a second replica on another node":
            "웹훅의 대상에서 자체 네임스페이스를 제외하거나, 다른 노드에 두 번째 레플리카를 두세요",
        ": KubeVirt lets the virtual machine leave only by a migration": ": KubeVirt는 가상 머신을 마이그레이션으로만 내보냅니다",
        ": with the evictionStrategy LiveMigrate, KubeVirt lets the virtual machine leave only by a migration":
            ": evictionStrategy가 LiveMigrate이면 KubeVirt는 가상 머신을 마이그레이션으로만 내보냅니다",
        "stop the virtual machine for the maintenance": "점검하는 동안 가상 머신을 멈추세요",
        "stop the virtual machine for the maintenance; waive this if it has another evictionStrategy":
            "점검하는 동안 가상 머신을 멈추세요. evictionStrategy가 다르다면 예외로 승인하세요",
        "if it can run twice, add --start-first, which needs no eviction; or …":
            "두 개로 실행할 수 있다면 축출이 필요 없는 --start-first를 추가하세요. 또는 $1",
        "if you mean the obstacle of this plan, begin the waiver with `… …`":
            "이 계획의 문제를 승인하려는 것이라면 예외 승인을 `$1 $2`로 시작하세요",
        "no node matches the selector": "셀렉터에 맞는 노드가 없습니다",
        "correct the selector, unless that pool has no nodes now": "그 풀에 지금 노드가 없는 경우가 아니라면 셀렉터를 바로잡으세요",
    ]
}
