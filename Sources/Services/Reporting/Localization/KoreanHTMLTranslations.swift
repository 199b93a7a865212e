import Foundation
import Support

/// The Korean texts of all HTML pages, keyed by the English source text. In the English text, each `…` is a placeholder
/// for a value. The Korean text refers to these values as `$1`, `$2` and so on.
package enum KoreanHTMLTranslations {
    /// The translations as JSON, for the JavaScript of a page.
    package static var json: String {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        return tryOrLog { try encoder.encode(translations) }.map { String(decoding: $0, as: UTF8.self) } ?? "{}"
    }

    static let translations: [String: String] = [
        // Texts that all pages share.
        "Skip to the content": "본문으로 건너뛰기", "Node": "노드", "Nodes": "노드", "Workload": "워크로드", "Workloads": "워크로드",
        "State": "상태", "waiting": "대기", "starting": "시작", "moving pods": "파드 이동", "in maintenance": "점검 중",
        "being checked": "확인 중",
        "returning": "복귀 중", "back in service": "서비스 복귀", "done": "완료", "FAILED": "실패", "skipped": "건너뜀",
        "not done": "끝내지 못함", "not known": "알 수 없음", "no data": "데이터 없음", "none": "없음",
        // Tables and charts that the report shares with other pages.
        "Objectives": "목표 대비 가용성",
        "Availability": "가용성",
        "failed": "실패",
        "not needed": "필요 없음",
        "Kind": "종류", "Down": "중단", "Unplanned": "비계획", "Below PDB": "최소 파드 수 미달", "Zone": "영역",
        "Out of service": "서비스 제외", "Maintenances": "점검 횟수", "Failed": "실패", "Step": "단계",
        "Times": "횟수", "Retries": "재시도", "Median": "중앙값", "Mean": "평균", "Longest": "최장", "Probe": "프로브",
        "the time from the end of the drain to the return; in the table it includes reboot and verify":
            "드레인이 끝난 뒤 복귀하기까지의 시간. 표에서는 재부팅과 검증 시간을 포함합니다",
        "the reboot itself; its step takes a little longer, because it also prepares the reboot":
            "재부팅 자체에 걸린 시간. 재부팅 단계는 준비 시간도 포함하므로 조금 더 깁니다",
        "Good checks": "확인 성공", "Failed checks": "확인 실패", "drain": "드레인", "service": "작업", "reboot": "재부팅",
        "verify": "검증", "return": "복귀", "recovery": "회복",
        "Nodes over time": "노드별 작업 일정", "Parts of each node's time": "노드별 시간 구성",
        "Readiness of the affected workloads": "영향을 받은 워크로드의 준비 상태", "Error budget over time": "오류 예산 추이",
        "Durations by step": "단계별 소요 시간", "Seen from outside": "외부 측정 결과",
        "… nodes out of service and back, from … to …": "노드 $1대를 서비스에서 제외하고 복귀시킨 일정, $2부터 $3까지",
        "Healthy pods of …": "$1의 정상 파드 수",
        "Healthy pods": "정상 파드", "At times down": "일부 시간 중단", "At times below budget": "일부 시간 최소 파드 수 미달",
        "Budget": "파드 중단 예산",
        "When they were down or below budget": "중단되거나 최소 파드 수에 미달한 시간",
        "Pale parts have too many changes to draw: a workload was down or below budget there only at times.":
            "변경이 너무 잦은 구간은 옅게 표시했습니다. 그 구간에서는 일부 시간에만 중단되거나 최소 파드 수에 미달했습니다.",
        "Error budget of …: … spent, … left": "$1의 오류 예산: $2 사용, $3 잔여", "Error budget left": "남은 오류 예산",
        "even pace": "균등 소진 기준선",
        // The live dashboard of a run.
        "RUNNING": "진행 중", "STOPPING": "멈추는 중", "PAUSED": "일시 정지", "HALTED": "중단됨", "CRASHED": "비정상 종료",
        "ABORTING": "취소하는 중", "ABORTED": "취소됨", "DONE": "완료", "In maintenance now": "지금 점검 중", "For": "경과",
        "What happens": "진행 내용", "Ready pods": "준비된 파드", "Must keep": "최소 유지", "Next": "다음", "What happened": "기록",
        "… of … nodes are done": "노드 $2대 중 $1대 완료", "started …": "$1 시작", "and … more": "그 밖에 $1개",
        "All other workloads are complete (…).": "나머지 워크로드 $1개는 모두 정상입니다.",
        "All … workloads are complete.": "워크로드 $1개가 모두 정상입니다.", "No node is out of service.": "서비스에서 빠진 노드가 없습니다.",
        "No wave is left.": "남은 웨이브가 없습니다.", "Wave …": "웨이브 $1",
        "No connection to Evenkeel. This page shows the last known state, and tries again.":
            "Evenkeel에 연결할 수 없습니다. 마지막으로 알려진 상태이며, 다시 연결하고 있습니다.",
        "The run has stopped. Open the page again with: evenkeel board":
            "실행이 멈췄습니다. 페이지를 다시 열려면: evenkeel board",
        // Texts of the `evenkeel sites` page, which shows the state of clusters at remote locations.
        "…, target …": "$1, 목표 $2", "Sites": "사이트", "Site": "사이트", "All sites": "모든 사이트", "What they need": "필요한 조치",
        "Last runs": "최근 실행",
        "As their reports said until … (UTC).": "$1(UTC)까지의 보고 기준입니다.",
        "Made by Evenkeel. Availability is that of all workloads over the last 30 days.":
            "Evenkeel이 작성했습니다. 가용성은 최근 30일 동안 모든 워크로드의 값입니다.",
        "Need you": "조치 필요", "needs you": "조치 필요", "Needs you": "조치 필요", "sites with trouble": "문제가 있는 사이트",
        "Wait": "대기", "waits": "대기", "Waits": "대기", "for a person or a time": "사람이나 시간을 기다림", "Silent": "보고 없음",
        "for longer than they allow": "허용 시간을 넘김", "with reports": "보고가 있는 사이트", "Available": "가용성",
        "Last report": "최근 보고", "Order": "지시", "good": "양호", "Note": "참고", "Run": "실행",
        "Reason": "이유",
        "Kubernetes, kernel": "쿠버네티스, 커널", "Last patch": "최근 패치", "stage … of …": "$2단계 중 $1단계",
        "last 30 days": "최근 30일",
        "None yet.": "아직 없습니다.",
        // Simulations (`evenkeel rehearse`).
        "When the last node is back": "마지막 노드가 복귀하는 때", "The worst run": "가장 나쁜 경우", "Who notices": "영향을 받는 워크로드",
        "If another node fails": "다른 노드에 장애가 나면", "If the update is bad for every node": "업데이트가 모든 노드에서 잘못되면",
        "What would help": "도움이 되는 변경", "This is a simulation.": "모의 실행입니다.", "within …": "$1 이내",
        "without help": "도움 없이", "Runs that finish": "끝까지 마친 비율", "Half take up to": "절반의 소요 시간(최대)",
        "Nine in ten take up to": "90 %의 소요 시간(최대)", "Runs that wait for you": "조치를 기다리는 비율",
        "All nodes are back after ….": "$1 뒤에 모든 노드가 복귀합니다.",
        "The run stops and waits for you: …": "실행이 멈추고 조치를 기다립니다: $1",
        "The run waits without end.": "실행이 끝없이 기다립니다.",
        "No workload was down in any run.": "어느 경우에도 중단된 워크로드가 없습니다.", "Down in so many runs": "중단된 비율",
        "Number": "회차", "With": "변경", "Runs by the time that they take, from … to …": "소요 시간별 횟수, $1부터 $2까지",
        "the window closes": "점검 시간대 종료",  // Texts of the page that shows a plan.
        "Planned … (…)": "계획 작성: $1 ($2)",
        "Made by Evenkeel. Nothing has been changed yet.": "Evenkeel이 작성했습니다. 아직 바뀐 것은 없습니다.",
        "… of … nodes": "$1: 노드 $2대", "… of 1 node": "$1: 노드 1대", "Nodes that cannot be done": "작업할 수 없는 노드",
        "Accepted risks": "승인한 예외",
        "Order of the nodes": "노드 순서", "Wave": "웨이브", "What runs on each node": "각 노드에서 실행하는 작업",
        "What runs on the operator's computer": "운영자 컴퓨터에서 실행하는 작업",
        "This playbook runs code on the operator's computer, with the operator's keys: ….":
            "이 플레이북은 운영자 컴퓨터에서 운영자의 키로 코드를 실행합니다: $1.",
        "The playbook's checks ran on this computer. The etcd snapshot needs SSH.":
            "플레이북의 검사를 이 컴퓨터에서 실행했습니다. etcd 스냅샷에는 SSH가 필요합니다.",
        "The playbook's checks ran on this computer. It needs no SSH.": "플레이북의 검사를 이 컴퓨터에서 실행했습니다. SSH는 필요하지 않습니다.",
        "machine … (…)": "머신 $1 ($2)", "once: … (on the operator's computer)": "한 번 실행: $1 (운영자 컴퓨터에서)",
        "once: … (on the first control-plane node)": "한 번 실행: $1 (첫 번째 컨트롤 플레인 노드에서)",
        "add-on due: … …": "애드온 업그레이드 필요: $1 $2", "(no release is known)": "(알려진 릴리스 없음)", "…, for …": "$1, $2용",
        "1 machine": "머신 1대", "… machines": "머신 $1대", "… or …": "$1 또는 $2",
        "… can be …. Blocked: ….": "$1: $2할 수 있습니다. 막혀 있음: $3.",
        "No node is drained…. Nothing has been changed yet.": "드레인하는 노드는 없습니다$1. 아직 바뀐 것은 없습니다.",
        "Carrying it out": "실행 방법", "Command": "명령", "Check again that the plan holds": "계획이 아직 유효한지 확인",
        "Start": "시작", "Show the status": "진행 상황 보기",
        "Stop safely; nodes in maintenance are finished": "안전하게 멈추기(작업 중인 노드는 끝냄)",
        "Continue": "이어서 실행", "Abort; nodes return to service where that is safe": "그만두기(안전하면 노드를 서비스에 복귀)",
        "Report the downtime": "중단 시간 보고서",
        "Every wave is checked against the live cluster before it starts. A node that fails stops the run.":
            "웨이브마다 시작하기 전에 실제 클러스터에서 다시 확인합니다. 노드 하나라도 실패하면 실행을 멈춥니다.",
        "No workload, as far as the plan can tell.": "계획으로 알 수 있는 한, 영향을 받는 사람이 없습니다.",
        "fix": "해결 방법", "down …": "$1 중단", "wave …": "웨이브 $1", "likewise": "같은 경우:",
        "and … more (--verbose)": "그 밖에 $1개 (--verbose)",
        "Notes (--verbose has their details):": "참고 (자세한 내용은 --verbose):",
        "choose a quiet time for the outages; or see with --verbose what each of them lacks":
            "사용이 적은 시간대를 고르세요. 또는 --verbose로 각각 무엇이 부족한지 확인하세요",
        // Texts that say whether a plan is safe to run.
        "The waves have been changed since they were proven: check them with `evenkeel verify`.":
            "검증한 뒤에 웨이브가 바뀌었습니다. `evenkeel verify`로 확인하세요.",
        "… of … nodes can be …. … … blocked.": "노드 $2대 중 $1대: $3할 수 있습니다. $4대는 막혀 있습니다.",
        "Some checks could not be made: see below. Judging by the others, … can be ….":
            "일부 검사를 수행하지 못했습니다. 아래를 확인하세요. 나머지 검사 기준으로 $1: $2 가능합니다.",
        "The machines were checked over SSH.": "SSH로 머신을 검사했습니다.",
        "Not checked: ….": "검사하지 않은 것: $1.",
        "the machines (reached; add --playbook)": "머신(접속은 됨, --playbook 추가)",
        "the machines (add --ssh; a run does it)": "머신(--ssh 추가, 실행할 때는 검사함)",
        "the machines (add --playbook and --ssh)": "머신(--playbook과 --ssh 추가)",
        "admission rules": "어드미션 규칙", "the recovery of data": "데이터 복구", "addresses in ConfigMaps": "ConfigMap 안의 주소",
        "Files and images": "파일과 이미지", "Needed for": "용도", "Missing on": "없는 노드", "on nodes": "대상 노드",
        "Only a part of the cluster's pods is in the snapshot: take it with -A. Judging by these pods, … can be ….":
            "스냅샷에 파드가 일부만 있습니다. -A로 다시 만드세요. 지금 있는 파드만 보면 $1: $2할 수 있습니다.",
        "… can be ….…": "$1: $2할 수 있습니다.$3", " No service loses more than it may.": " 허용된 수보다 많이 빠지는 서비스는 없습니다.",
        " No PodDisruptionBudget is broken.": " PodDisruptionBudget을 모두 지킵니다.", "All … nodes": "노드 $1대 모두",
        "all … nodes": "노드 $1대 모두", "All … selected nodes": "선택한 노드 $1대 모두", "all … selected nodes": "선택한 노드 $1대 모두",
        "upgraded to …": "$1 버전으로 업그레이드", "maintained": "점검", "drained and replaced by …": "드레인하고 $1 노드로 교체",
        "drained for good": "완전히 드레인", "Nothing to do: ….": "할 일이 없습니다: $1.", "no node is left": "남은 노드가 없습니다",
        "… cannot be … now.": "$1: 지금은 $2할 수 없습니다.", "Nothing can be planned.": "계획할 수 있는 것이 없습니다.",
        "None of the … nodes can be … now.": "노드 $1대 모두 지금은 $2할 수 없습니다.", "Nothing has been changed.": "바뀐 것은 없습니다.",
        "……, ……. Nothing has been changed yet.": "$1$2, $3$4. 아직 바뀐 것은 없습니다.", " of up to … nodes": "(최대 $1대씩)",
        "1 wave": "웨이브 1개", "… waves": "웨이브 $1개", "1 … moves": "$1 1개 이동", "… …s move": "$2 $1개 이동",
        "1 … waits for its node": "$1 1개는 노드의 복귀를 기다림", "… …s wait for their nodes": "$2 $1개는 노드의 복귀를 기다림",
        "…, …": "$1, $2", ", …": ", $1",
    ]

    /// Korean translations of single words that are inserted into messages. Such words depend on the orchestrator, for
    /// example "pod", "task" or "container".
    static let terms = [
        "pod": "파드", "task": "태스크", "container": "컨테이너", "budget": "PDB", "control-plane node": "컨트롤 플레인 노드",
        "etcd node": "etcd 노드", "emptyDir volumes": "emptyDir 볼륨", "it": "해당",
    ]

    private static let units = ["ms": "밀리초", "s": "초", "min": "분", "h": "시간", "d": "일"]

    /// Translates a duration such as `1 h 20 min`. Nil if the text is not a duration.
    static func duration(_ text: String) -> String? {
        if let gap = text.firstRange(of: " to ") {
            let ends = [text[..<gap.lowerBound], text[gap.upperBound...]].compactMap { duration(String($0)) }
            return ends.count == 2 ? ends.joined(separator: "~") : nil
        }
        let words = text.split(separator: " ").map(String.init)
        guard !words.isEmpty, words.count % 2 == 0 else { return nil }
        var parts: [String] = []
        for index in stride(from: 0, to: words.count, by: 2) {
            guard Double(words[index]) != nil, let unit = units[words[index + 1]] else { return nil }
            parts.append(words[index] + unit)
        }
        return parts.joined(separator: " ")
    }
}
