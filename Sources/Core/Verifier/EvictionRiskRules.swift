import ClusterModel
import PlanModel

extension PlanVerifier.WaveReplay {
    /// Reports why the pod's replacement might not start after the eviction, for example because of a scheduling gate.
    /// Skips risks that the user has accepted.
    func riskViolations(of index: Int) -> [PlanViolation.PodMoveViolation] {
        let pod = pod(index)
        let risks = verifier.riskFinder.risks(of: pod)
        if risks.isEmpty || pod.owner == nil { return [] }
        return risks.filter {
            $0.preventsProof && verifier.policy.jobs.considers($0, of: pod) && !waives($0, of: index)
        }
        .map { .mayNotRestart($0) }
    }

    private func waives(_ risk: EvictionRisk, of index: Int) -> Bool {
        let subjects = pod(index).waiverSubjects
        return switch risk {
        case .unknownField(let field): waivers.covers([.unknownField], [field] + subjects)
        case .gate(let gate): waivers.covers([.schedulingGate], [gate] + subjects)
        case .devices: waivers.covers([.uncountedDevices], subjects)
        case .forbidden: acceptsForbiddenEviction(index)
        case .immovable: false
        case .scheduler, .group, .revision, .lessMemory, .otherImage: true
        }
    }
}
