import ClusterModel
import PlanModel

extension PlanVerifier.WaveReplay {
    /// Returns the image without which the workload of this pod would stay down. Nil if a successor might start, or if
    /// a waiver keeps the pod on its node.
    func unavailableImage(of index: Int) -> String? {
        if verifier.imageRisks.exposedPods.isEmpty { return nil }
        let pod = pod(index)
        guard verifier.imageRisks.isLastExposedPod(pod) else { return nil }
        let mayStay = verifier.request.returnsNodes && pod.canRestartWithoutRegistry
        if mayStay, waivers.covers([.imageUnavailable], pod.waiverSubjects) { return nil }
        return verifier.imageRisks.risks(of: pod, isLast: true, maxNodes: 1).first(where: \.isCertain)?.image.name
    }
}
