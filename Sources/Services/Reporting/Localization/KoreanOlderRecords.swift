/// Translates English text that was stored without its ID and its values, as releases up to 2516fdf3 did.
///
/// Each phrase is matched by its English text, in which `…` stands for a name, a number or another phrase. The phrases
/// have the wording of those releases, and never change. New messages go into ``KoreanRunMessages``.
enum KoreanOlderRecords {
    /// Translates a phrase or a duration, including the values in its placeholders. Single words stay unchanged,
    /// because they might be names, such as node names.
    static func translation(of text: String) -> String? {
        if let length = KoreanHTMLTranslations.duration(text) { return length }
        if let finding = KoreanStoredFindings.translation(of: text) { return finding }
        for phrase in phrases {
            guard let parts = phrase.parts(of: text) else { continue }
            return MessageTemplate.fill(phrase.translation, with: parts.map { translation(of: $0) ?? $0 })
        }
        // A known phrase can follow the name of a node, a run or an order.
        let name = text.prefix { $0 != " " }
        guard name.hasSuffix(":") else { return nil }
        return translation(of: String(text.dropFirst(name.count + 1))).map { "\(name) \($0)" }
    }

    private typealias Phrase = MessageTemplate

    /// All phrases. The first match is used.
    private static let phrases: [Phrase] =
        [KoreanStopReasons.phrases, progress, KoreanStopReasons.generalPhrases, [Phrase("…: …: …", "$1: $2: $3")]]
        .flatMap(\.self)

    private static let progress: [Phrase] = problems + nodes + waits + others

    /// Phrases about nodes that fail, hang or are skipped. They come first, because they contain other phrases.
    private static let problems = [
        Phrase("all other nodes are done, but …", "다른 노드는 모두 끝났습니다. $1"),
        Phrase("…, and … more nodes failed", "$1. 그 밖에 노드 $2대가 실패했습니다"),
        Phrase("skipped: …", "건너뜀: $1"),
        Phrase("… asked for it; not cordoned", "$1 님의 요청. 코든되어 있지 않습니다"),
        Phrase("… asked for it; left cordoned, with … of … step… done", "$1 님의 요청. $3단계 중 $2단계를 마쳤고, 코든된 채로 둡니다"),
        Phrase("was left out by …: step “…” was ended", "$1 님의 요청으로 “$2” 단계를 중단했습니다"),
        Phrase("was left out by …, with … of … step… done", "$1 님의 요청으로 $3단계 중 $2단계를 마치고 중단했습니다"),
        Phrase("was left out by …", "$1 님의 요청"),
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
        Phrase("… if that run was aborted, else resume it", "취소된 실행이라면 $1. 그렇지 않으면 실행을 재개하세요"),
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
        Phrase("aborted by …", "$1 님이 취소했습니다"),
    ]

    /// Phrases about the steps on a node.
    private static let nodes = [
        Phrase("done", "완료"),
        Phrase("step … of …, “…”: the machine reboots", "단계 $1/$2 “$3”: 머신이 다시 시작됩니다"),
        Phrase("step … of …, “…”", "단계 $1/$2 “$3”"),
        Phrase("… is ending", "$1 종료 중"),
        Phrase("not Ready yet", "아직 Ready가 아닙니다"),
        Phrase("another node has to return first", "다른 노드가 먼저 복귀해야 합니다"),
        Phrase("… goes first, to test the playbook", "플레이북을 시험하기 위해 $1 노드를 먼저 점검합니다"),
        Phrase("… has to be cordoned first", "$1 노드를 먼저 cordon해야 합니다"),
        Phrase("not Ready yet: …", "아직 Ready가 아닙니다: $1"),
        Phrase("no pod has started there yet", "아직 시작된 파드가 없습니다"),
        Phrase("no pod has started there yet: …", "아직 시작된 파드가 없습니다: $1"),
        Phrase("it has to stay Ready for a while after its last step", "마지막 단계 후 한동안 Ready 상태를 유지해야 합니다"),
        Phrase("… has no systemd, or cannot save its state", "$1에 systemd가 없거나 상태를 저장할 수 없습니다"),
        Phrase("the earlier state of … cannot be read", "$1의 이전 상태를 읽을 수 없습니다"),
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
        Phrase("its service is done, but it is not Ready", "점검을 마쳤지만 Ready가 아닙니다"),
        Phrase("its service is done, but it is not at …", "점검을 마쳤지만 $1 버전이 아닙니다"),
        Phrase("no pod has started there since its maintenance", "점검 후 시작된 파드가 없습니다"),
        Phrase("they could not be tried for …", "연결을 시도할 수 없었습니다: $1"),
        Phrase("DNS answered no other node while … was tested", "$1 노드를 검사하는 동안 DNS가 다른 노드에도 응답하지 않았습니다"),
        Phrase("… cannot be reached either, on a node without maintenance", "점검하지 않은 노드의 $1 파드에도 연결할 수 없습니다"),
        Phrase("no pod that can be spared has moved to …", "$1 노드로 이동한 여분의 파드가 없습니다"),
        Phrase("… has to start a pod first", "$1 노드가 먼저 파드를 시작해야 합니다"),
        Phrase("… has to start on … first", "$1 파드가 먼저 $2 노드에서 시작되어야 합니다"),
        Phrase("its pods have to get a node first", "이 노드의 파드가 먼저 다른 노드에 배치되어야 합니다"),
        Phrase("…: the machine reboots", "$1: 재부팅하는 중입니다"),
        Phrase("step … of …, “…”", "$2단계 중 $1단계 “$3”"),
        Phrase("drained", "드레인 완료"),
        Phrase("failed", "실패"),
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
        Phrase("Maintenance", "점검"),
    ]

    /// The phrases that occur in the reports of sites, and inside other phrases.
    private static let others = [
        Phrase("…: step “…”: …", "$1: 단계 “$2”: $3"),
        Phrase("it was paused", "일시 중지되었습니다"),
        Phrase("… of … people have signed it", "서명해야 하는 $2명 중 $1명이 서명했습니다"),
        Phrase("… has failed", "$1 노드가 실패했습니다"),
        Phrase("… has only … of … pods healthy", "$1의 파드 $3개 중 $2개만 정상입니다"),
    ]
}
