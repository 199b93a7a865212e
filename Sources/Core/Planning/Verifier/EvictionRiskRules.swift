import ClusterModel

extension PlanVerifier.WaveReplay {
    /// What nobody can judge of a pod that is evicted, unless somebody has answered for it.
    func unprovenFaults(of index: Int) -> [PlanViolation.MoveViolation] {
        let pod = pod(index)
        let caveats = verifier.caveats.of(pod)
        if caveats.isEmpty || pod.owner == nil { return [] }
        return caveats.filter { $0.preventsProof && verifier.policy.jobs.minds($0, of: pod) && !waives($0, of: index) }
            .map { .unproven($0) }
    }

    private func waives(_ caveat: EvictionRisk, of index: Int) -> Bool {
        let subjects = pod(index).waiverSubjects
        return switch caveat {
        case .unknownField(let field): waivers.cover([.unknownField], [field] + subjects)
        case .gate(let gate): waivers.cover([.schedulingGate], [gate] + subjects)
        case .devices: waivers.cover([.uncountedDevices], subjects)
        case .forbidden: waivesVeto(index)
        case .immovable: false
        case .scheduler, .group, .revision: true
        }
    }
}
