/// Virtual machines of KubeVirt, and what becomes of them when their pods are evicted.
extension Cluster {
    /// Until its 1.6, KubeVirt gave a budget to each machine that it migrates, or that must not stop. One that is left over of a
    /// machine that has gone says nothing of the others.
    var guardsMachinesByBudgets: Bool { hasMachineBudgets ?? !guardedMachines.isEmpty }

    /// Machines that KubeVirt stops and starts again on another node, as far as budgets tell; none where budgets were left out.
    package var restartingMachines: Set<PodID> {
        if budgets.isEmpty || !guardsMachinesByBudgets { return [] }
        return Set(virtualMachinePods.map(\.id)).subtracting(guardedMachines)
    }

    /// Machines that run, and have a budget of their own.
    private var guardedMachines: Set<PodID> {
        let guards = budgets.filter { $0.managingOperator?.migratesLive == true }
        if guards.isEmpty { return [] }
        // Thousands of them may share a namespace.
        let guardsByMachine = Dictionary(grouping: guards) { $0.selector?.matchLabels[Self.machineLabel] }
        let guarded = virtualMachinePods.filter { pod in
            let own = pod.labels[Self.machineLabel].flatMap { guardsByMachine[$0] } ?? []
            return (own + guardsByMachine[nil, default: []]).contains { $0.selects(pod) }
        }
        return Set(guarded.map(\.id))
    }

    /// Pods in which KubeVirt runs a machine.
    private var virtualMachinePods: [Pod] {
        podIndices(whereTemplate: \.isVirtualMachine).map { pods[$0] }.filter { !$0.isFinished }
    }

    /// Says which machine a pod runs.
    private static let machineLabel = "kubevirt.io/created-by"

    /// By pod of a machine that KubeVirt may refuse to evict: the disk that only one node can use. With budgets, these tell.
    var disksOfUnmigratableMachines: [PodID: ClaimID] {
        if guardsMachinesByBudgets { return [:] }
        var disks: [PodID: ClaimID] = [:]
        for pod in virtualMachinePods {
            disks[pod.id] = volumes(of: pod).first { !$0.isForManyNodes }?.claim
        }
        return disks
    }
}
