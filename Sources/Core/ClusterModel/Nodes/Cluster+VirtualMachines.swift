/// KubeVirt virtual machines, and what happens to them when their pods are evicted.
extension Cluster {
    /// True if KubeVirt protects its VMs with PDBs. Until version 1.6, KubeVirt created a PDB for each VM that must not
    /// be stopped. A leftover PDB of a deleted VM is ignored.
    var guardsMachinesByBudgets: Bool { hasMachineBudgets ?? !guardedMachines.isEmpty }

    /// The pods of the VMs that KubeVirt restarts on eviction, instead of live-migrating them. Evenkeel recognizes such
    /// a VM because it has no PDB, while other VMs have one. So the set is empty if no VM has a PDB.
    package var restartingMachines: Set<PodID> {
        if budgets.isEmpty || !guardsMachinesByBudgets { return [] }
        return Set(virtualMachinePods.map(\.id)).subtracting(guardedMachines)
    }

    /// The pods of running KubeVirt VMs that have their own PDB.
    private var guardedMachines: Set<PodID> {
        let guards = budgets.filter { $0.managingOperator?.migratesLive == true }
        if guards.isEmpty { return [] }
        // Index the PDBs by VM for speed: one namespace may have thousands.
        let guardsByMachine = Dictionary(grouping: guards) { $0.selector?.matchLabels[Self.machineLabel] }
        let guarded = virtualMachinePods.filter { pod in
            let own = pod.labels[Self.machineLabel].flatMap { guardsByMachine[$0] } ?? []
            return (own + guardsByMachine[nil, default: []]).contains { $0.selects(pod) }
        }
        return Set(guarded.map(\.id))
    }

    /// Pods in which KubeVirt runs a VM.
    private var virtualMachinePods: [Pod] {
        podIndices(whereTemplate: \.isVirtualMachine).map { pods[$0] }.filter { !$0.isFinished }
    }

    /// The label that identifies the virtual machine of a pod.
    private static let machineLabel = "kubevirt.io/created-by"

    /// The KubeVirt VM pods that have a disk without `ReadWriteMany`, each with the claim of that disk. Such a VM
    /// cannot be live-migrated, so KubeVirt may refuse the eviction. Empty if this KubeVirt installation creates PDBs
    /// for its VMs.
    var disksOfUnmigratableMachines: [PodID: ClaimID] {
        if guardsMachinesByBudgets { return [:] }
        var disks: [PodID: ClaimID] = [:]
        for pod in virtualMachinePods {
            disks[pod.id] = volumes(of: pod).first { !$0.isForManyNodes }?.claim
        }
        return disks
    }
}
