import ArgumentParser
import Operations

/// Command-line options that prove that a node's machine is powered off, and control the removal of its etcd member.
struct PoweredOffNodeOptions: ParsableArguments {
    @Option(
        name: .customLong("powered-off"),
        help: ArgumentHelp(
            """
            Repeat the node name to confirm that the machine is powered off. The node's pods are then force-deleted \
            without waiting for the kubelet.
            """,
            valueName: "node"
        )
    )
    var confirmOff: String?

    @Option(
        help: ArgumentHelp(
            """
            A command that exits 0 only if the machine named in $NODE is powered off. The machine must also be \
            unreachable over SSH.
            """,
            valueName: "command"
        )
    )
    var offCheck: String?

    @Flag(
        inversion: .prefixedNo,
        help: ArgumentHelp(
            """
            Also remove a control-plane node's etcd member, using SSH to the other control-plane nodes. By default, \
            the member is removed only when the Node object is deleted.
            """
        )
    )
    var removeEtcdMember: Bool?

    /// True if an option declares the node's machine powered off. The node's pods are then removed without waiting for
    /// its kubelet.
    var isRequested: Bool { confirmOff != nil || offCheck != nil }

    func validate() throws {
        if removeEtcdMember == true, !isRequested {
            throw ValidationError(
                "--remove-etcd-member requires a powered-off machine: add --powered-off or --off-check"
            )
        }
    }

    var proof: NodePowerOffVerifier {
        NodePowerOffVerifier(confirmedNode: confirmOff, check: offCheck, removesEtcdMember: removeEtcdMember)
    }
}
