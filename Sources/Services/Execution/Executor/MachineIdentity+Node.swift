import ClusterModel
import NodeAPI

/// The SSH address of a node leads to a machine that is not this node.
struct SSHAddressMismatchError: Error, CustomStringConvertible {
    var node: String
    var host: String
    /// The node that answered instead. Nil if that machine is not in this cluster.
    var answeringNode: String?

    var description: String {
        "according to its boot ID, the machine at \(host) is not \(node)\(answeringNode.map { " but \($0)" } ?? ""); "
            + "fix the address of \(node) in the config or in ~/.ssh/config"
    }
}

extension MachineIdentity {
    /// True if these IDs, read over SSH, match those in the Node object. Servers made from one image might share a
    /// machine ID, so the boot ID is compared too.
    ///
    /// - Parameter expectsSameBootID: true if the run cannot have rebooted the node yet.
    func isMachine(of node: Node, in cluster: Cluster, expectsSameBootID: Bool) -> Bool {
        if !bootID.isEmpty, bootID == node.bootID { return true }
        if machineID.isEmpty || node.machineID.isEmpty {
            return bootID.isEmpty || node.bootID.isEmpty || !expectsSameBootID
        }
        if machineID != node.machineID { return false }
        return !expectsSameBootID || bootID.isEmpty || node.bootID.isEmpty
            || cluster.nodes.count { $0.machineID == machineID } == 1
    }
}
