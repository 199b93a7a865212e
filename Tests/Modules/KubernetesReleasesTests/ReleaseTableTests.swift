import ClusterModel
import KubernetesReleases
import Testing

struct ReleaseTableTests {
    @Test func `every row of the tables can be read`() {
        #expect(KubernetesBreakingChangeTable.kubernetes.facts.count > 700)
        #expect(AddOnTable.standard.addOns.count > 30)
    }

    @Test func `announced removals are known, but do not count as known releases`() {
        let table = KubernetesBreakingChangeTable.kubernetes
        #expect(table.removal(of: GroupVersionKind("resource.k8s.io/v1beta2", "ResourceClaim"))?.minor == 39)
        let policy = GroupVersionKind("admissionregistration.k8s.io/v1beta1", "MutatingAdmissionPolicy")
        #expect(table.removal(of: policy)?.minor == 40)
        #expect(table.facts.contains { $0.minor == 38 } && table.missedCheck(for: 38) != nil)
        #expect(table.missedCheck(for: 37) == nil)
    }
}
