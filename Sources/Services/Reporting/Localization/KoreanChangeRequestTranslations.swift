/// The Korean texts of a change request that no other page has.
enum KoreanChangeRequestTranslations {
    static let translations: [String: String] = [
        "verdict OK": "실행 가능", "verdict PARTLY": "일부만 가능", "verdict NO": "실행 불가", "verdict UNKNOWN": "판단 불가",
        "verdict EMPTY": "대상 없음", "The plan does not name its cluster.": "이 계획에는 클러스터 이름이 없습니다.",
        "Other warnings": "그 밖의 경고", "blocked nodes: …": "막혀 있는 노드: $1", "Save the plan": "계획 저장",
        "Start, if the machine is off": "시작(머신이 꺼져 있는 경우)",
        "This plan cannot run yet: plan again with --playbook ….":
            "이 계획은 아직 실행할 수 없습니다. --playbook $1 옵션을 넣어 다시 계획하세요.",
        "This plan cannot run yet: it needs the whole control plane, and … is skipped.":
            "이 계획은 아직 실행할 수 없습니다. 컨트롤 플레인 전체가 필요한데 $1 노드가 빠져 있습니다.",
        "This plan has anonymized names: restore them at the site with evenkeel verify --names.":
            "이 계획의 이름은 익명화되어 있습니다. 현장에서 evenkeel verify --names 명령으로 복원하세요.",
        "This plan is not saved: plan again with --save plan.json.":
            "이 계획은 저장되지 않았습니다. --save plan.json 옵션을 넣어 다시 계획하세요.",
        "Updates": "업데이트", "Reboot": "재부팅", "Kinds of workers": "워커 종류", "Before": "이전", "After": "이후", "yes": "예",
        "no": "아니요", "1 package": "패키지 1개", "… packages": "패키지 $1개", "Go alone": "단독 진행",
        "No update is installed.": "설치할 업데이트가 없습니다.",
        "Updates: … on ….": "업데이트: $1, 대상 $2.",
        "Updates: … on …, with a reboot on ….": "업데이트: $1, 대상 $2, 그중 $3대는 재부팅합니다.",
        "… workers go alone, to test their kind or their updates. That adds about ….":
            "종류나 업데이트를 시험하기 위해 워커 $1대가 단독으로 진행됩니다. 약 $2이 더 걸립니다.",
        "The updates of a node that gets one of these: ….": "다음 중 하나를 받는 노드의 업데이트: $1.",
        "The change": "변경 내용",
        "What was checked": "사전 확인",
        "Stopping and going back": "중지와 원상 복구",
        "Requested by": "요청자",
        "Approved by": "승인자",
        "Ticket": "티켓",
        "Date": "일자",
        "Version": "버전",
        "Time": "일정",
        "Canary": "카나리",
        "Start with --ticket and --approved-by, so that the record of the run has this approval.":
            "이 승인이 실행 기록에 남도록 --ticket과 --approved-by 옵션을 넣어 시작하세요.",
        "… more, which --verbose lists": "외 $1개(전체 목록: --verbose)",
        "Kubernetes … → ….": "Kubernetes $1 → $2",
        "Kubernetes …. The plan does not have the present version.": "Kubernetes $1. 이 계획에는 현재 버전이 기록되어 있지 않습니다.",
        "Present Kubernetes: ….": "현재 Kubernetes: $1.",
        "Present kernel: ….": "현재 커널: $1.",
        "The playbook decides the new versions.": "새 버전은 플레이북에 따라 정해집니다.",
        "The settings allow these times: ….": "설정에서 허용하는 시간: $1.",
        "Maintenance windows (…): ….": "점검 시간대($1): $2.",
        "No maintenance window is long enough for this work.": "이 작업이 들어갈 만큼 긴 점검 시간대가 없습니다.",
        "Freeze from … to …: ….": "변경 금지 기간은 $1부터 $2까지입니다: $3.",
        "Customer": "고객",
        "The control plane goes before the canary, and is not protected by it: ….":
            "컨트롤 플레인은 카나리보다 먼저 진행하므로 카나리의 보호를 받지 않습니다: $1.",
        "These nodes go before the canary, and are not protected by it: ….":
            "다음 노드는 카나리보다 먼저 진행하므로 카나리의 보호를 받지 않습니다: $1.",
        "…: maintained next, and watched for … before the other workers start.":
            "그다음 $1 노드를 진행하고, $2 동안 지켜본 뒤 나머지 워커를 시작합니다.",
        "The site's agent carries out the signed order. It plans again when its window opens, so the waves can differ.":
            "사이트의 에이전트가 서명된 지시를 수행합니다. 점검 시간대가 열리면 계획을 다시 세우므로 웨이브가 달라질 수 있습니다.",
        "No maintenance window is set: it begins when it is started.": "점검 시간대가 지정되지 않아 실행하는 즉시 시작합니다.",
        "Expected duration: ….": "예상 소요 시간: $1.",
        "No canary is set. The first worker goes alone, and the others wait until it is back.":
            "카나리는 지정되지 않았습니다. 첫 워커를 단독으로 진행하고, 나머지는 그 노드가 복귀한 뒤에 진행합니다.",
        "…: maintained first, and watched for … before the others start.": "$1 노드를 먼저 진행하고, $2 동안 지켜본 뒤 나머지를 시작합니다.",
        "capacity, disruption budgets and quorum for each wave": "웨이브별 용량, PDB, 쿼럼",
        "the playbook's checks of the machines": "플레이북의 머신 사전 검사",
        "the machines, which the run checks before the first node leaves service": "머신 상태(실행 시 첫 노드를 서비스에서 빼기 전에 확인)",
        "some checks on …": "$1의 일부 검사",
        "whether the site has the files and images (…)": "필요한 파일과 이미지 $1개의 유무",
        "whether the applications give the right answers afterwards": "작업 후 애플리케이션 기능의 정상 여부",
        "Checked": "확인함",
        "Not checked": "확인하지 않음",
        "During the run": "실행 중",
        "Steps": "단계",
        "Playbook": "플레이북",
        "… (evenkeel plan show --scripts prints all of it)": "$1 (전체 내용: evenkeel plan show --scripts)",
        "Inputs": "입력값",
        "Once for the cluster": "클러스터에서 1회",
        "Digest": "다이제스트",
        "First control-plane node": "첫 컨트롤 플레인 노드",
        "Other control-plane nodes": "나머지 컨트롤 플레인 노드",
        "Workers": "워커",
        "An abort returns nodes to service whose steps have not begun.": "취소하면 단계를 시작하지 않은 노드는 서비스에 복귀합니다.",
        "On an unfinished node, these steps can be taken back: ….": "끝나지 않은 노드에서 되돌릴 수 있는 단계: $1.",
        "This is a trial: evenkeel run --rollback brings the old version back.":
            "시험 업그레이드이므로 evenkeel run --rollback 명령으로 이전 버전으로 돌아갈 수 있습니다.",
        "The upgrade: Kubernetes supports no downgrade. Only a restore from a backup brings the old version back.":
            "업그레이드: Kubernetes는 다운그레이드를 지원하지 않습니다. 이전 버전으로 돌아가려면 백업에서 복원해야 합니다.",
        "An abort does not change nodes that are done. A node that is half done may stay out of service until a person repairs it.":
            "취소해도 완료된 노드는 바뀌지 않습니다. 일부만 진행된 노드는 담당자가 복구할 때까지 서비스에서 빠져 있을 수 있습니다.",
        "The node leaves service for good. Data that is only on it does not move.":
            "노드가 서비스에서 완전히 빠집니다. 그 노드에만 있는 데이터는 옮겨지지 않습니다.",
        "To stop": "중지 방법",
        "evenkeel pause stops the run at any time. Nodes in maintenance are finished, and no other starts.":
            "evenkeel pause 명령으로 언제든지 멈출 수 있습니다. 점검 중인 노드는 마치고, 새 노드는 시작하지 않습니다.",
        "Can be undone": "복구 가능",
        "Cannot be undone": "복구 불가",
    ]
}
