import ClusterModel
import PlanModel

/// The attempts that the repeated checks have had so far.
struct RepeatedChecks: Sendable {
    /// The checks in progress that have had an attempt.
    private var checks: [RunEffect: RepeatedCheck] = [:]

    var effects: some Sequence<RunEffect> { checks.keys }

    subscript(effect: RunEffect) -> RepeatedCheck? { checks[effect] }

    mutating func track(_ attempt: FailedAttempt, of effect: RunEffect, at now: Instant) {
        let known = checks[effect]
        checks[effect] = RepeatedCheck(
            last: attempt,
            since: known.flatMap { $0.last.kind == .early ? nil : $0.since } ?? now,
            kindSince: known.flatMap { $0.last.kind == attempt.kind ? $0.kindSince : nil } ?? now,
            lastAt: now
        )
    }

    mutating func beginAttempt(of effect: RunEffect) { checks[effect]?.isRunning = true }

    mutating func setIsLast(_ isLast: Bool, of effect: RunEffect) { checks[effect]?.isLast = isLast }

    mutating func end(_ effect: RunEffect) { checks[effect] = nil }

    mutating func keepOnly(_ inFlight: UnfinishedRunActions) { checks = checks.filter { inFlight.contains($0.key) } }

    /// The time of an early probe pod counts from when the kubelet is back.
    mutating func restartEarlyProbeTimeout(of effect: RunEffect, in run: RunView) {
        guard let check = run.session.checks[effect], check.last.kind == .early, let node = effect.node else { return }
        if check.waitsForKubelet { checks[effect]?.kindSince = run.now }
        let waitsForKubelet = PodStartCheck.waitBesideProbe(on: node, in: run) == .kubelet
        checks[effect]?.waitsForKubelet = waitsForKubelet
    }
}
