/// Translates English text that has no ID, such as an error or a finding in a plan file.
///
/// The messages that have an ID serve as patterns. The phrases here are those that contain another text, or that have no ID.
enum KoreanPlainTexts {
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

    /// The first match is used, so phrases that start with a value come last.
    private static let phrases = [
        Phrase(
            "nothing starts while the last run waits for a person: …; continue it with …, or give it up with …",
            "이전 실행이 담당자를 기다리고 있어 새로 시작하지 않습니다: $1. 계속하려면 $2, 취소하려면 $3"
        ),
        Phrase("nothing could be started: …", "아무것도 시작하지 못했습니다: $1"),
        Phrase("nothing starts, as its entries cannot be read: …", "점검 설정을 읽을 수 없어 시작하지 않습니다: $1"),
        Phrase("another run is at work: …", "다른 실행이 진행 중입니다: $1"),
        Phrase("the run has not begun", "실행이 시작되지 않았습니다"),
        Phrase("interrupted", "사용자 요청으로 멈춤"),
        Phrase("step “…”: exit status …: …", "단계 “$1”: 종료 코드 $2: $3"),
        Phrase("step “…”: exit status …", "단계 “$1”: 종료 코드 $2"),
        Phrase("all other nodes are done, but …", "다른 노드는 모두 완료했습니다. $1"),
        Phrase("the canary wave did not hold: …", "카나리 웨이브에서 문제가 발생했습니다: $1"),
        Phrase("not drained in …: …", "$1 안에 드레인하지 못했습니다: $2"),
        Phrase("not drained in …", "$1 안에 드레인하지 못했습니다"),
        Phrase("not drained: …", "드레인하지 못했습니다: $1"),
        Phrase("may not be cordoned: …", "코든할 수 없습니다: $1"),
        Phrase("stays in service, as nothing can be done on it: …", "작업할 수 없어 서비스 상태로 둡니다: $1"),
        Phrase("…: step “…”: …", "$1: 단계 “$2”: $3"),
        Phrase("exit status …", "종료 코드 $1"),
        Phrase("it was paused", "일시 중지되었습니다"),
        Phrase("… of … people have signed it", "서명해야 하는 $2명 중 $1명이 서명했습니다"),
        Phrase("… has failed", "$1 노드가 실패했습니다"),
        Phrase("… has only … of … pods healthy", "$1의 파드 $3개 중 $2개만 정상입니다"),
        Phrase("… nodes done; …", "노드 $1대 완료. $2"),
        Phrase("1 node done; …", "노드 1대 완료. $1"),
        Phrase("… nodes done", "노드 $1대 완료"),
        Phrase("1 node done", "노드 1대 완료"),
        Phrase("… was not done: …", "$1 미완료: $2"),
        Phrase("… has halted: …", "$1 실행이 멈췄습니다: $2"),
        Phrase("… has broken off: …", "$1 실행이 비정상 종료되었습니다: $2"),
        Phrase("… was aborted", "$1 실행이 취소되었습니다"),
        Phrase("… waits for another try", "$1 실행이 재시도를 기다립니다"),
        Phrase("… can never be evicted: …", "$1 파드를 축출할 수 없습니다: $2"),
        Phrase("… is to stay in service until …: …", "$1: $2까지 서비스 상태로 둡니다: $3"),
        Phrase("…. Fix: …", "$1. 해결 방법: $2"),
        Phrase("…: …: …", "$1: $2: $3"),
    ]
}
