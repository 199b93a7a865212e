/// A virtual machine of KubeVirt, as its VirtualMachineInstance describes it.
package struct VirtualMachine: Hashable, Sendable {
    /// What KubeVirt does when the machine's pod is evicted.
    package enum EvictionBehavior: Hashable, Sendable {
        case migrates
        case shutsDown
        /// The `evictionStrategy` demands a live migration, which is impossible for this reason.
        case refuses(reason: String)
        /// The VirtualMachineInstance was not read.
        case unknown
    }

    package var onEviction: EvictionBehavior
    /// False if no controller, such as a VirtualMachine, owns the instance. Nothing starts it again then.
    package var hasController: Bool
    /// The name of a disk whose writes do not outlive the instance.
    package var ephemeralDisk: String?

    package init(onEviction: EvictionBehavior, hasController: Bool = true, ephemeralDisk: String? = nil) {
        (self.onEviction, self.hasController, self.ephemeralDisk) = (onEviction, hasController, ephemeralDisk)
    }

    var diskLostOnEviction: String? { onEviction == .shutsDown ? ephemeralDisk : nil }
}

extension Cluster {
    /// - Parameter pod: a pod for which `isVirtualMachine` is true.
    package func virtualMachine(in pod: Pod) -> VirtualMachine {
        if let machine = pod.owner.flatMap({ virtualMachines[PodID(namespace: pod.id.namespace, name: $0.name)] }) {
            return machine
        }
        // Up to version 1.6, KubeVirt has a PDB for each machine that it migrates.
        let hasPDB = budgets.contains { $0.managingOperator?.migratesLive == true && $0.selects(pod) }
        return VirtualMachine(onEviction: hasPDB ? .migrates : .unknown)
    }

    /// The running virtual machines, by pod.
    package var virtualMachinesByPod: [PodID: VirtualMachine] {
        podIndices(whereTemplate: \.isVirtualMachine).reduce(into: [:]) { machines, index in
            if !pods[index].isFinished { machines[pods[index].id] = virtualMachine(in: pods[index]) }
        }
    }

    /// The pods of the virtual machines that an eviction shuts down.
    package var vmPodsRestartedOnEviction: Set<PodID> {
        Set(virtualMachinesByPod.filter { $0.value.onEviction == .shutsDown }.keys)
    }
}
