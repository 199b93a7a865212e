import ClusterModel
import PlanModel

extension PlanVerifier {
    /// The drain of an in-place node is verified like any other, because a run falls back to it.
    func methodViolations(of plan: Plan) -> [PlanViolation] {
        guard let methods = plan.methods else { return [] }
        let (inPlace, kinds) = (methods.inPlaceNodes, cluster.kinds(of: plan.nodes))
        let (drained, rebooting) = (methods.nodes { $0.method == .drain }, plan.updates?.rebootingNodes ?? [])
        var provenKinds: Set<[String?]> = []
        func kind(of node: String) -> [String?] { [kinds[node], controlPlane.contains(node) ? "control plane" : nil] }
        return plan.waves.flatMap { wave in
            provenKinds.formUnion(wave.nodes.filter(drained.contains).map(kind))
            return wave.nodes.filter(inPlace.contains).compactMap { node -> PlanViolation? in
                if policy.alwaysDrain || request.purpose != .maintenance || rebooting.contains(node) {
                    return .node(node, .needsDrain, wave: wave.number)
                }
                return provenKinds.contains(kind(of: node)) ? nil : .node(node, .inPlaceUnproven, wave: wave.number)
            }
        }
    }
}
