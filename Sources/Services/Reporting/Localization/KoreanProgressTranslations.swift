/// Translates the progress messages of a run into Korean.
///
/// Each phrase is matched by its English text, in which `…` stands for a name, a number or another phrase.
package enum KoreanProgressTranslations {
    /// Translates an English text into Korean. Returns nil if no known text or phrase matches.
    package static func translation(of text: String) -> String? {
        KoreanHTMLTranslations.translations[text] ?? phrase(of: text)
    }

    /// Translates a phrase or a duration, including the values in its placeholders. Single words stay unchanged,
    /// because they might be names, such as node names.
    private static func phrase(of text: String) -> String? {
        if let length = KoreanHTMLTranslations.duration(text) { return length }
        if let finding = KoreanStoredFindings.translation(of: text) { return finding }
        for phrase in phrases {
            guard let parts = phrase.parts(of: text) else { continue }
            return MessageTemplate.fill(phrase.translation, with: parts.map { Self.phrase(of: $0) ?? $0 })
        }
        // A known phrase can follow the name of a node, a run or an order.
        let name = text.prefix { $0 != " " }
        guard name.hasSuffix(":") else { return nil }
        return phrase(of: String(text.dropFirst(name.count + 1))).map { "\(name) \($0)" }
    }

    private typealias Phrase = MessageTemplate

    /// All phrases. The first match is used.
    private static let phrases: [Phrase] =
        [KoreanStopReasons.phrases, progress, KoreanStopReasons.generalPhrases, [Phrase("…: …: …", "$1: $2: $3")]]
        .flatMap(\.self)

    private static let progress: [Phrase] = problems + nodes + waits + pages + logLines

    /// Phrases about nodes that fail, hang or are skipped. They come first, because they contain other phrases.
    private static let problems = [
        Phrase("halted: …", "멈췄습니다: $1"),
        Phrase("…: FAILED while …: …", "$1: 실패 ($2): $3"),
        Phrase("all other nodes are done, but …", "다른 노드는 모두 끝났습니다. $1"),
        Phrase("…, and … more nodes failed", "$1. 그 밖에 노드 $2대가 실패했습니다"),
        Phrase("…; stays cordoned for you to look at", "$1. 살펴보실 수 있도록 코든된 채로 둡니다"),
        Phrase("…; stays cordoned: …", "$1. 코든된 채로 둡니다: $2"),
        Phrase("…; not cordoned by this run", "$1. 이 실행이 코든한 노드가 아닙니다"),
        Phrase("failed while …: …", "실패 ($1): $2"),
        Phrase("…: skipped: …", "$1: 건너뜀: $2"),
        Phrase("skipped: …", "건너뜀: $1"),
        Phrase("… asked for it; not cordoned", "$1 님의 요청. 코든되어 있지 않습니다"),
        Phrase("… asked for it; left cordoned, with … of … step… done", "$1 님의 요청. $3단계 중 $2단계를 마쳤고, 코든된 채로 둡니다"),
        Phrase("was left out by …: step “…” was ended", "$1 님의 요청으로 “$2” 단계를 중단했습니다"),
        Phrase("was left out by …, with … of … step… done", "$1 님의 요청으로 $3단계 중 $2단계를 마치고 중단했습니다"),
        Phrase("was left out by …", "$1 님의 요청"),
        Phrase("skipped, and uncordoned since", "건너뛴 뒤 코든을 해제했습니다"),
        Phrase("is about to be skipped", "곧 건너뜁니다"),
        Phrase("waits for wave …, to get …", "$2 버전을 위해 웨이브 $1 차례를 기다립니다"),
        Phrase("“…” has run for …; it says: …", "“$1” 단계 실행 중: $2. 마지막 출력: $3"),
        Phrase("“…” has run for …", "“$1” 단계 실행 중: $2"),
        Phrase("…, and fails in …", "$1, $2 뒤에 실패로 처리합니다"),
        Phrase(
            "…: another script that Evenkeel started is still at work there",
            "$1. Evenkeel이 시작한 다른 스크립트가 아직 실행 중입니다"
        ),
        Phrase("… (… on other nodes)", "$1 (다른 노드에서는 $2)"),
        Phrase("step “…”: …", "단계 “$1”: $2"),
        Phrase("ended by the skip (…)", "건너뛰기로 중단했습니다 ($1)"),
        Phrase("verify: …", "검증: $1"),
        Phrase("exit status …; undone: …", "종료 코드 $1, 되돌렸습니다: $2"),
        Phrase("exit status …; undone", "종료 코드 $1, 되돌렸습니다"),
        Phrase("exit status …", "종료 코드 $1"),
        Phrase("ran out of time after …: …", "$1 안에 끝나지 않았습니다: $2"),
        Phrase("killed by signal …", "시그널로 종료되었습니다: $1"),
        Phrase("ran out of time after …", "$1 안에 끝나지 않았습니다"),
        Phrase("did not come back within …", "$1 안에 돌아오지 않았습니다"),
        Phrase("not Ready … after its service: …", "점검 후 $1 동안 Ready가 되지 않았습니다: $2"),
        Phrase("not Ready … after its service", "점검 후 $1 동안 Ready가 되지 않았습니다"),
        Phrase("no pod has started there … after its service: …", "점검 후 $1 동안 시작된 파드가 없습니다: $2"),
        Phrase("no pod has started there … after its service", "점검 후 $1 동안 시작된 파드가 없습니다"),
        Phrase("Ready, but not fit for work yet: …", "Ready이지만 아직 파드를 받을 수 없습니다: $1"),
        Phrase("Ready, but not fit for work … after its service: …", "Ready이지만 점검 후 $1 동안 파드를 받을 수 없습니다: $2"),
        Phrase("its kubelet has not reported since the reboot", "재부팅 후 kubelet이 아직 상태를 보고하지 않았습니다"),
        Phrase("its kubelet has not reported since the reboot, … ago", "재부팅 후 $1 동안 kubelet이 상태를 보고하지 않았습니다"),
        Phrase("still reports kubelet …, not …", "kubelet이 아직 $1 버전입니다 (목표: $2)"),
        Phrase("was back in service, and has not been Ready for …", "서비스에 복귀한 뒤 Ready가 아닙니다: $1"),
        Phrase("… was back in service, and is not Ready now", "$1 노드가 서비스에 복귀한 뒤 Ready가 아닙니다"),
        Phrase("not drained in …: … is still there", "$1 안에 드레인하지 못했습니다: $2 파드가 남아 있습니다"),
        Phrase("not drained in …: … pods are still there, … among them", "$1 안에 드레인하지 못했습니다: 파드 $2개가 남아 있습니다 ($3 포함)"),
        Phrase("not drained in …", "드레인하지 못했습니다: $1"),
        Phrase("…: PDB … allows no eviction now", "$1: PDB $2 때문에 지금은 축출할 수 없습니다"),
        Phrase("…: too few pods of … are healthy", "$1: $2의 정상 파드가 부족합니다"),
        Phrase("after wave … … has only … of … pods healthy", "웨이브 $1 뒤에 $2의 파드 $4개 중 $3개만 정상입니다"),
        Phrase("check: …", "사전 확인: $1"),
        Phrase("the result is unknown, as the script has reported no exit code…", "스크립트가 종료 코드를 알리지 않아 결과를 알 수 없습니다$1"),
        Phrase("its script still runs there (process …)", "스크립트가 아직 실행 중입니다(프로세스 $1)"),
        Phrase("its maintenance is not finished", "유지보수가 끝나지 않았습니다"),
        Phrase("…: podsAtOnce lets no further pod leave now", "$1: podsAtOnce 제한 때문에 지금은 파드를 더 내보낼 수 없습니다"),
        Phrase("… stays until a pod has started on a maintained node", "$1: 유지보수한 노드에서 파드가 시작될 때까지 남아 있습니다"),
        Phrase("the first node has to take pods again", "첫 노드가 다시 파드를 받을 수 있어야 합니다"),
        Phrase("… has to take pods again", "$1 노드가 다시 파드를 받을 수 있어야 합니다"),
        Phrase("… has to get its labels first", "$1 노드에 먼저 레이블을 복사해야 합니다"),
        Phrase("… has to return before the gates are asked", "게이트를 확인하기 전에 $1 노드가 복귀해야 합니다"),
        Phrase("wave … is checked on the live cluster", "실제 클러스터에서 웨이브 $1 확인 중"),
        Phrase("the deletion of its Node object", "Node 오브젝트 삭제"),
        Phrase("the cluster cannot be seen", "클러스터 상태를 확인할 수 없습니다"),
        Phrase("its cordon", "코든을 기다립니다"),
        Phrase("its uncordon", "코든 해제를 기다립니다"),
        Phrase("its last pods", "마지막 파드가 나가기를 기다립니다"),
        Phrase("its steps are taken back", "단계를 되돌리는 중입니다"),
        Phrase("not Ready again", "다시 Ready가 아닙니다"),
        Phrase("interrupted", "중단 요청을 받았습니다"),
        Phrase("aborted by …: nodes return to service if that is safe", "$1 님이 취소했습니다. 안전하면 노드를 서비스에 복귀시킵니다"),
        Phrase("aborted by …", "$1 님이 취소했습니다"),
    ]

    /// Phrases about the steps on a node.
    private static let nodes = [
        Phrase("done", "완료"),
        Phrase("…: FAILED: …", "$1: 실패: $2"),
        Phrase("runs before the first node", "첫 노드보다 먼저 실행합니다"),
        Phrase("runs after the control plane", "컨트롤 플레인 다음에 실행합니다"),
        Phrase("runs after the last node", "마지막 노드 다음에 실행합니다"),
        Phrase("has started, and is not finished", "시작했지만 끝내지 못했습니다"),
        Phrase("waits for wave …", "웨이브 $1 차례를 기다립니다"),
        Phrase("step … of …, “…”: the machine reboots", "단계 $1/$2 “$3”: 머신이 다시 시작됩니다"),
        Phrase("step … of …, “…”", "단계 $1/$2 “$3”"),
        Phrase("… is ending", "$1 종료 중"),
        Phrase("not Ready yet", "아직 Ready가 아닙니다"),
        Phrase("another node has to return first", "다른 노드가 먼저 복귀해야 합니다"),
        Phrase("… goes first, to test the playbook", "플레이북을 시험하기 위해 $1 노드를 먼저 점검합니다"),
        Phrase("… has to be cordoned first", "$1 노드를 먼저 cordon해야 합니다"),
        Phrase("its wave's proof is next", "웨이브를 시작해도 되는지 곧 확인합니다"),
        Phrase("its wave has not begun", "웨이브가 아직 시작되지 않았습니다"),
        Phrase("…; no process is at work on it", "$1 (지금 실행 중인 프로세스가 없습니다)"),
        Phrase(
            "its steps are done; it must be Ready, at its version, and start a pod",
            "점검 완료. 노드가 Ready이고 맞는 버전이며 파드를 시작하는지 확인합니다"
        ),
        Phrase("not Ready yet: …", "아직 Ready가 아닙니다: $1"),
        Phrase("no pod has started there yet", "아직 시작된 파드가 없습니다"),
        Phrase("no pod has started there yet: …", "아직 시작된 파드가 없습니다: $1"),
        Phrase("done; no pod has started there yet", "완료. 아직 시작된 파드가 없습니다"),
        Phrase("it has to stay Ready for a while after its last step", "마지막 단계 후 한동안 Ready 상태를 유지해야 합니다"),
        Phrase("not checked: whether nodes start a probe pod: …", "확인하지 않음: 노드의 확인용 파드 시작: $1"),
        Phrase("not checked: connections to pods: …", "확인하지 않음: 파드로의 연결: $1"),
        Phrase("not checked: connections from pods to DNS and the API: …", "확인하지 않음: 파드에서 DNS와 API로의 연결: $1"),
        Phrase("not checked: a real pod on the first node: …", "확인하지 않음: 첫 노드의 실제 파드: $1"),
        Phrase("not checked: the machines before and after: …", "확인하지 않음: 작업 전후의 머신 상태: $1"),
        Phrase("… has no systemd, or cannot save its state", "$1에 systemd가 없거나 상태를 저장할 수 없습니다"),
        Phrase("the earlier state of … cannot be read", "$1의 이전 상태를 읽을 수 없습니다"),
        Phrase("…: runs the new kernel …", "$1: 새 커널 $2 버전으로 실행 중입니다"),
        Phrase("its machine is compared with its earlier state", "머신을 이전 상태와 비교합니다"),
        Phrase("its machine cannot be compared: …", "머신을 비교할 수 없습니다: $1"),
        Phrase(
            "its machine has lost: …; restore it, or waive … in policy.waivers",
            "머신에서 사라진 항목: $1. 복구하거나 policy.waivers에서 $2 항목을 예외로 승인하세요"
        ),
        Phrase("… has to answer on … first", "$1 파드가 먼저 $2 노드에서 응답해야 합니다"),
        Phrase("a pod has to move to … first", "파드가 먼저 $1 노드로 이동해야 합니다"),
        Phrase("… is watched for … after its last step", "$1 노드를 마지막 단계 후 $2 동안 관찰합니다"),
        Phrase("… is tested once more", "$1 노드를 다시 검사합니다"),
        Phrase("its pods go back to other nodes", "파드가 다른 노드로 돌아갑니다"),
        Phrase("the run records what works before the maintenance", "점검 전에 동작하는 항목을 기록합니다"),
        Phrase("workloads that must be reached after the maintenance too: …", "점검 후에도 연결되어야 하는 워크로드: $1"),
        Phrase("…: has passed its test: … serves there", "$1: 검사를 통과했습니다: $2 파드가 서비스 중입니다"),
        Phrase("…: is not the cause: …", "$1: 이 노드는 원인이 아닙니다: $2"),
        Phrase(
            "new pods of … also fail on …, which has had no maintenance: repair the workload",
            "$1의 새 파드가 점검하지 않은 $2 노드에서도 실패합니다. 워크로드를 수정하세요"
        ),
        Phrase("a pod of … has failed there", "$1의 파드가 이 노드에서 실패했습니다"),
        Phrase(
            "… would get pods, but cannot start one: …; repair it, or cordon it",
            "$1 노드는 파드를 받게 되지만 시작하지 못합니다: $2. 노드를 복구하거나 cordon하세요"
        ),
        Phrase("a connection that worked before its maintenance fails: …", "점검 전에 동작하던 연결이 실패합니다: $1"),
        Phrase("was uncordoned, but fails its second test: …", "서비스에 복귀했지만 두 번째 검사에 실패했습니다: $1"),
        Phrase("was uncordoned, but … fails there: …", "서비스에 복귀했지만 $1 파드가 실패합니다: $2"),
        Phrase("was uncordoned, but … cannot be reached there: …", "서비스에 복귀했지만 $1 파드에 연결할 수 없습니다: $2"),
        Phrase(
            "was uncordoned, but … has no network there after …: check its volumes, the network plugin and the container runtime",
            "서비스에 복귀했지만 $1 파드에 $2 동안 네트워크가 없습니다. 볼륨, 네트워크 플러그인, 컨테이너 런타임을 확인하세요"
        ),
        Phrase("it is not Ready after …", "$1 동안 Ready가 되지 않았습니다"),
        Phrase("it has ended … times", "$1번 종료되었습니다"),
        Phrase("the probe pod cannot be reached: …", "확인용 파드에 연결할 수 없습니다: $1"),
        Phrase("the probe pod cannot reach the Service of the API", "확인용 파드가 API 서비스에 연결하지 못합니다"),
        Phrase("the probe pod gets no answer from the DNS server …", "확인용 파드가 DNS 서버 $1의 응답을 받지 못합니다"),
        Phrase("port … does not answer …", "포트 $1에서 $2 노드에 응답하지 않습니다"),
        Phrase("port … refuses connections from …", "포트 $1에서 $2 노드의 연결을 거부합니다"),
        Phrase("only Kubernetes has this check", "이 검사는 Kubernetes에서만 가능합니다"),
        Phrase("policy.checkConnections is false", "policy.checkConnections 값이 false입니다"),
        Phrase("the playbook does not log in to the nodes", "플레이북이 노드에 로그인하지 않습니다"),
        Phrase("no node can open them over SSH, with bash and timeout", "SSH에서 bash와 timeout으로 연결할 수 있는 노드가 없습니다"),
        Phrase("they could not be made before the maintenance, for …", "점검 전에도 연결할 수 없었습니다: $1"),
        Phrase("they could not be tried for …", "연결을 시도할 수 없었습니다: $1"),
        Phrase("DNS answered no other node while … was tested", "$1 노드를 검사하는 동안 DNS가 다른 노드에도 응답하지 않았습니다"),
        Phrase("… cannot be reached either, on a node without maintenance", "점검하지 않은 노드의 $1 파드에도 연결할 수 없습니다"),
        Phrase("no pod that can be spared has moved to …", "$1 노드로 이동한 여분의 파드가 없습니다"),
        Phrase("… has to start a pod first", "$1 노드가 먼저 파드를 시작해야 합니다"),
        Phrase("… has to start on … first", "$1 파드가 먼저 $2 노드에서 시작되어야 합니다"),
        Phrase("its pods have to get a node first", "이 노드의 파드가 먼저 다른 노드에 배치되어야 합니다"),
        Phrase("verified; it is about to go back to service", "확인 완료. 곧 서비스에 복귀합니다"),
        Phrase(
            "back in service; its wave ends once the workloads are as healthy as before",
            "서비스에 복귀했습니다. 워크로드가 이전만큼 정상이 되면 웨이브가 끝납니다"
        ),
        Phrase("its wave has begun; the node is about to be cordoned", "웨이브가 시작되었습니다. 곧 코든합니다"),
        Phrase("cordoned; its pods leave as their budgets allow", "코든됨. PDB가 허용하는 대로 파드를 내보냅니다"),
        Phrase("… pods are leaving, … among them", "파드 $1개가 나가는 중입니다 ($2 포함)"),
        Phrase("… is leaving", "파드가 나가는 중입니다: $1"),
        Phrase("…: the machine reboots", "$1: 재부팅하는 중입니다"),
        Phrase("drained; at …", "드레인 완료. $1 진행 중"),
        Phrase("drained ahead; its maintenance begins when another node is back", "미리 드레인 완료. 다른 노드가 복귀하면 작업 시작"),
        Phrase("cordoned and drained; … is next, and may have begun", "코든과 드레인 완료. 다음은 $1, 이미 시작했을 수 있습니다"),
        Phrase("cordoned and drained; … is next", "코든과 드레인 완료. 다음은 $1"),
        Phrase("step … of …, “…”", "$2단계 중 $1단계 “$3”"),
        Phrase("drained", "드레인 완료"),
        Phrase("failed", "실패"),
        Phrase("stays cordoned: …", "코든된 채로 둡니다: $1"),
        Phrase("is not in the plan", "계획에 없는 노드입니다"),
        Phrase("being prepared", "준비 중"),
        Phrase("admitted", "시작하는 중"),
        Phrase("draining", "드레인 중"),
        Phrase("in maintenance", "점검 중"),
        Phrase("verifying", "확인 중"),
        Phrase("returning", "복귀 중"),
    ]

    /// Reasons why a run waits or stops.
    private static let waits = [
        Phrase("the canary is watched for … before the others start", "다른 노드를 시작하기 전에 카나리를 $1 동안 지켜봅니다"),
        Phrase(
            "wave … waits for the maintenance window that opens at …",
            "웨이브 $1: $2에 열리는 점검 시간대를 기다립니다"
        ),
        Phrase(
            "the maintenance window has closed: what is left of wave … waits until …",
            "점검 시간대가 끝났습니다. 웨이브 $1의 나머지는 $2까지 기다립니다"
        ),
        Phrase("wave … cannot start yet: …", "웨이브 $1: 아직 시작할 수 없습니다: $2"),
        Phrase(
            "wave … could not be proven safe in …: …",
            "웨이브 $1: $2 안에 안전하다고 확인되지 않았습니다: $3"
        ),
        Phrase("wave … could not be proven safe in …", "웨이브 $1: $2 안에 안전하다고 확인되지 않았습니다"),
        Phrase("the cluster cannot be seen: …", "클러스터 상태를 읽을 수 없습니다: $1"),
        Phrase("the cluster is taken by …", "다른 실행이 클러스터를 쓰고 있습니다: $1"),
        Phrase("is no longer in the cluster", "더 이상 클러스터에 없습니다"),
        Phrase("has nothing to be done, as the playbook says", "플레이북에 따르면 할 일이 없습니다"),
        Phrase("is at … already", "이미 $1 버전입니다"),
        Phrase("was cordoned by … meanwhile, and is left as it is", "그사이 다른 사람이 코든하여 그대로 둡니다: $1"),
        Phrase("Drain of …", "노드 드레인: $1"),
        Phrase("Drain …", "노드 드레인: $1"),
        Phrase("Replace …", "노드 교체: $1"),
        Phrase("Upgrade to …", "$1 업그레이드"),
        Phrase("Maintenance", "점검"),
        Phrase("Replacement of … by …", "노드 교체: $1 → $2"),
        Phrase("Removal of …", "노드 제거: $1"),
        Phrase("Trial of … on the control plane", "컨트롤 플레인에서 $1 시험"),
        Phrase("Way back to …", "$1 버전으로 되돌리기"),
    ]

    /// Phrases on the HTML pages of `evenkeel sites` and `evenkeel rehearse`.
    private static let pages = [
        Phrase("…: last window: …; last success: …; reason: …", "$1: 최근 점검 시간대: $2, 최근 성공: $3, 이유: $4"),
        Phrase("…: last window: …; last success: …", "$1: 최근 점검 시간대: $2, 최근 성공: $3"),
        Phrase("nothing needed", "할 일 없음"),
        Phrase("partly done", "일부 완료"),
        Phrase("skipped", "건너뜀"),
        Phrase("never", "없음"),
        Phrase("…: its window is open, but …", "$1: 점검 시간대가 열려 있지만 진행하지 못합니다: $2"),
        Phrase("its maintenance cannot start: …", "유지보수를 시작하지 못합니다: $1"),
        Phrase("notices that no hook has taken yet: …", "아직 훅에 전달하지 못한 알림: $1건"),
        Phrase("its standing order … was revoked by order …", "상시 지시 $1: 지시 $2에 따라 철회되었습니다"),
        Phrase("its standing order … has ended at …", "상시 지시 $1: $2에 끝났습니다"),
        Phrase("it cannot reach its cluster: …", "클러스터에 연결하지 못합니다: $1"),
        Phrase("…: the cluster is away", "$1: 클러스터에 연결하지 못합니다"),
        Phrase("its client certificate has ended: renew it", "클라이언트 인증서가 만료되었습니다. 갱신하세요"),
        Phrase("its client certificate ends in … days: renew it", "클라이언트 인증서가 $1일 뒤에 만료됩니다. 갱신하세요"),
        Phrase("its client certificate ends in 1 day: renew it", "클라이언트 인증서가 1일 뒤에 만료됩니다. 갱신하세요"),
        Phrase("its last report is not signed with its key", "최근 보고에 이 사이트의 서명이 없습니다"),
        Phrase("… waits for its next window", "$1 실행이 다음 점검 시간대를 기다립니다"),
        Phrase("… waits for the agent to continue it", "$1 실행은 에이전트가 이어서 진행합니다"),
        Phrase("… waits for a person: …", "$1 실행이 담당자를 기다립니다: $2"),
        Phrase("it was paused", "일시 중지되었습니다"),
        Phrase("about … left", "약 $1 남음"),
        Phrase("… to … left", "$1~$2 남음"),
        Phrase("… left", "$1 남음"),
        Phrase("Rehearsal of … nodes", "노드 $1대 예행 연습"),
        Phrase("Rehearsal of 1 node", "노드 1대 예행 연습"),
        Phrase("… simulated runs", "모의 실행 $1회"),
        Phrase("… simulated run", "모의 실행 $1회"),
        Phrase("less than … %", "$1 % 미만"),
        Phrase("The run finishes in … cases, and stops safely in ….", "$1건에서 실행을 마치고, $2건에서 안전하게 멈춥니다."),
        Phrase("No workload with several pods goes down.", "파드가 여러 개인 워크로드는 중단되지 않습니다."),
        Phrase("Workloads with several pods go down in … cases:", "$1건에서 파드가 여러 개인 워크로드가 중단됩니다."),
        Phrase("… for …, if … fails when … has just left", "$1: $2 ($4 노드가 나간 직후 $3 노드에 장애가 날 때)"),
        Phrase("The run does not notice it in … of … runs.", "$2회 중 $1회는 실행이 알아차리지 못합니다."),
        Phrase(
            "The run stops by itself. By then … nodes are out of service, at most ….",
            "실행이 스스로 멈춥니다. 그때까지 노드 $1대, 최대 $2대가 서비스에서 빠집니다."
        ),
        Phrase(
            "The run stops by itself. By then … out of service….",
            "실행이 스스로 멈춥니다. 그때까지 서비스에서 빠지는 노드: $1"
        ),
        Phrase("… nodes are", "노드 $1대"),
        Phrase("1 node is", "노드 1대"),
        Phrase("…: step “…”: exit status …: …", "$1: 단계 “$2”: 종료 코드 $3: $4"),
        Phrase("…: step “…”: exit status …", "$1: 단계 “$2”: 종료 코드 $3"),
        Phrase(
            "Time: … for each round of evictions, … for the playbook on a node, … until the workloads have recovered after a wave….",
            "시간: 축출 한 차례 $1, 노드의 플레이북 $2, 웨이브 뒤 워크로드 회복 $3."
        ),
        Phrase("… % of nodes a year", "$1 % (연간, 노드 기준)"),
        Phrase("… % of nodes", "$1 % (노드 기준)"),
        Phrase("… % of moves", "$1 % (이동 기준)"),
        Phrase("… % of runs", "$1 % (회차 기준)"),
        Phrase("the plan as it is", "현재 계획"),
        Phrase("one more node like …", "$1 같은 노드 한 대 더"),
        Phrase("…, … of … nodes", "$1, 노드 $3대 중 $2대"),
        Phrase("it is silent", "보고가 없습니다"),
        Phrase("it maintains itself by order … until …", "$2까지 지시 $1에 따라 스스로 유지보수합니다"),
        Phrase("it maintains itself by order …", "지시 $1에 따라 스스로 유지보수합니다"),
        Phrase("it gets no orders: …", "지시를 받지 못합니다: $1"),
        Phrase("the run has stopped", "실행이 멈췄습니다"),
        Phrase("… has left … cordoned", "$1 실행 뒤에 코든된 채로 남은 노드가 있습니다: $2"),
        Phrase(
            "workloads were available for … of the time, and the objective is …",
            "워크로드 가용성은 $1, 목표는 $2입니다"
        ),
        Phrase("… of … people have signed it", "서명해야 하는 $2명 중 $1명이 서명했습니다"),
    ]

    /// The phrases of a run's log lines, in the order in which `RunLogFormatter` defines them.
    private static let logLines = [
        Phrase("wave …: checked on the live cluster, starts now", "웨이브 $1: 현재 클러스터에서 확인했고, 지금 시작합니다"),
        Phrase(
            "new plan for the last … (this is normal): …",
            "남은 노드의 계획을 새로 세웠습니다 (정상 동작, $1): $2"
        ),
        Phrase(
            "…: checked on the live cluster, starts beside the others",
            "$1: 현재 클러스터에서 확인했고, 다른 노드와 함께 시작합니다"
        ),
        Phrase("…: needs the maintenance, and is prepared: …", "$1: 유지보수 필요, 준비 완료: $2"),
        Phrase("…: needs the maintenance, and is prepared", "$1: 유지보수 필요, 준비 완료"),
        Phrase("…: prepared: …", "$1: 준비 완료: $2"),
        Phrase("…: prepared", "$1: 준비 완료"),
        Phrase("…: cordoned", "$1: 코든됨"),
        Phrase("…: … leaves", "$1: 파드가 나갑니다: $2"),
        Phrase(
            "…: … is deleted in spite of its PDB, as you accepted: …",
            "$1: 승인하신 대로 PDB가 있어도 파드를 삭제합니다: $2 ($3)"
        ),
        Phrase("…: … must wait: …", "$1: 파드가 기다려야 합니다: $2 ($3)"),
        Phrase("…: drained", "$1: 드레인 완료"),
        Phrase("…: … moves to an emptier node", "$1: $2 파드를 더 비어 있는 노드로 옮깁니다"),
        Phrase("no pod was worth a move to an emptier node", "더 비어 있는 노드로 옮길 파드가 없었습니다"),
        Phrase(
            "… moved to emptier nodes (requested CPU or memory: fullest node from … to …, emptiest node from … to …)",
            "$1: 더 비어 있는 노드로 이동 (요청된 CPU 또는 메모리: 가장 찬 노드 $2 → $3, 가장 빈 노드 $4 → $5)"
        ),
        Phrase("…: NotReady during its maintenance: …", "$1: 점검 중 NotReady 상태입니다: $2"),
        Phrase("…: turned NotReady: …", "$1: NotReady 상태가 되었습니다: $2"),
        Phrase("no reason is given", "이유가 보고되지 않았습니다"),
        Phrase("…: Ready again", "$1: 다시 Ready 상태입니다"),
        Phrase("NotReady outside their maintenance: …", "점검 중이 아닐 때 NotReady였던 노드: $1"),
        Phrase("NotReady during their maintenance: …", "점검 중 NotReady였던 노드: $1"),
        Phrase("…: reboots", "$1: 재부팅합니다"),
        Phrase("…: starts pods: the probe pod has started", "$1: 파드를 시작할 수 있습니다: 확인용 파드가 시작되었습니다"),
        Phrase("…: starts pods: … has started", "$1: 파드를 시작할 수 있습니다: $2 파드가 시작되었습니다"),
        Phrase(
            "…: no probe pod, so the first pod that starts there is the proof: …",
            "$1: 확인용 파드를 만들 수 없어, 처음 시작되는 파드로 확인합니다: $2"
        ),
        Phrase("not proven to run pods, as none has started there: …", "시작된 파드가 없어 파드 실행이 확인되지 않은 노드: $1"),
        Phrase("…: uncordoned without its maintenance", "$1: 유지보수 없이 코든 해제"),
        Phrase("… of … nodes are done, all workloads are healthy", "노드 $2개 중 $1개 완료, 모든 워크로드 정상"),
        Phrase("… of … nodes are done, … failed, … skipped", "노드 $2개 중 $1개 완료, $3개 실패, $4개 건너뜀"),
        Phrase("… of … nodes are done, … failed", "노드 $2개 중 $1개 완료, $3개 실패"),
        Phrase("… of … nodes are done, … skipped", "노드 $2개 중 $1개 완료, $3개 건너뜀"),
        Phrase("…: verified", "$1: 확인 완료"),
        Phrase("…: uncordoned, back in service after …", "$1: 코든 해제, $2 만에 서비스에 복귀했습니다"),
        Phrase("…: uncordoned, back in service", "$1: 코든 해제, 서비스에 복귀했습니다"),
        Phrase("…: left service for good, and stays cordoned", "$1: 서비스에서 완전히 빠졌고, 코든된 채로 둡니다"),
        Phrase(
            "…: left service for good, and its Node object is deleted",
            "$1: 서비스에서 완전히 빠졌고, Node 오브젝트를 삭제했습니다"
        ),
        Phrase("…: … has its labels, taints and annotations already", "$1: 레이블, 테인트, 애너테이션이 이미 있습니다: $2"),
        Phrase("…: … has its labels, taints and annotations now: …", "$1: 레이블, 테인트, 애너테이션을 넘겨주었습니다: $2 ($3)"),
        Phrase("…: … has its labels, taints and annotations", "$1: 레이블, 테인트, 애너테이션을 넘겨주었습니다: $2"),
        Phrase("…: its machine is off, …", "$1: 머신이 꺼져 있습니다 ($2)"),
        Phrase("…: its member of etcd is removed: …", "$1: etcd 멤버를 제거했습니다: $2"),
        Phrase("…: its pods are removed without its machine", "$1: 꺼진 머신의 파드를 제거했습니다"),
        Phrase("wave …: done, all workloads are healthy", "웨이브 $1: 완료, 모든 워크로드가 정상입니다"),
        Phrase("…: … wants the run to continue without it", "$1: $2 님이 이 노드 없이 계속하도록 요청했습니다"),
        Phrase("its service asks the run to stop", "서비스가 실행 중지를 요청했습니다"),
        Phrase("… pauses the run", "$1 님이 실행을 일시 중지합니다"),
        Phrase("interrupted: nothing new starts", "중단 요청: 새로 시작하지 않습니다"),
        Phrase("trial halted: …", "시험 업그레이드가 멈췄습니다: $1"),
        Phrase("rollback halted: …", "롤백이 멈췄습니다: $1"),
        Phrase("trial finished", "시험 업그레이드 완료"),
        Phrase("rollback finished", "롤백 완료"),
        Phrase("resumed", "다시 시작했습니다"),
        Phrase("finished", "완료"),
        Phrase("halted", "중단됨"),
        Phrase("running", "진행 중"),
        Phrase("crashed", "비정상 종료"),
        Phrase("paused", "일시 정지"),
        Phrase("aborted", "취소됨"),
        Phrase(
            "the scheduler is asked to avoid … that still wait for maintenance, but …",
            "아직 점검하지 않은 노드를 피하도록 스케줄러에 요청했지만 문제가 있습니다 ($1): $2"
        ),
        Phrase(
            "started by … (local user and computer, process …)",
            "$1 님이 시작했습니다 (로컬 사용자와 컴퓨터, 프로세스 $2)"
        ),
        Phrase(
            "interrupted again: each node stops after its present step",
            "다시 중단 요청: 각 노드는 현재 단계까지만 진행합니다"
        ),
        Phrase("aborted: the run is over", "취소됨: 실행이 끝났습니다"),
        Phrase("…: stays cordoned: …", "$1: 코든된 채로 둡니다: $2"),
        Phrase("gate “…” is open …", "게이트 “$1”: 열림 ($2)"),
        Phrase("gate “…” stays closed …: …", "게이트 “$1”: 아직 닫혀 있음 ($2): $3"),
        Phrase("before the campaign", "시작하기 전"),
        Phrase("before wave …", "웨이브 $1 전"),
        Phrase("at the end", "끝날 때"),
        Phrase("for …", "$1"),
        Phrase("…: …: notice: …", "$1: $2: 알림: $3"),
        Phrase("…: …: attempt … of … failed, and is retried: …", "$1: $2: $4회 중 $3번째 시도가 실패하여 다시 시도합니다: $5"),
        Phrase("…: …: nothing to do", "$1: $2: 할 일이 없습니다"),
        Phrase("…: …: done", "$1: $2: 완료"),
        Phrase("…: starts", "$1: 시작합니다"),
        Phrase("…: nothing to do", "$1: 할 일이 없습니다"),
        Phrase("…: done", "$1: 완료"),
        Phrase("… has failed", "$1 노드가 실패했습니다"),
        Phrase("… has only … of … pods healthy", "$1의 파드 $3개 중 $2개만 정상입니다"),
    ]
}
