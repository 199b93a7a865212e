import ArgumentParser
import Operations

/// Command-line options that prove that a node's machine is powered off, and control the removal of its etcd member.
struct PoweredOffNodeOptions: ParsableArguments {
    @Option(
        name: .customLong("powered-off"),
        help: ArgumentHelp(
            "Confirm that the machine is powered off: repeat the node's name. Its pods are then deleted without waiting for the kubelet.",
            valueName: "node"
        )
    )
    var confirmOff: String?

    @Option(
        help: ArgumentHelp(
            "Your command; exit code 0 must mean that the machine is off. $NODE holds the node name. The machine must not answer over SSH either.",
            valueName: "command"
        )
    )
    var offCheck: String?

    @Flag(
        inversion: .prefixedNo,
        help: ArgumentHelp(
            "Also remove the etcd member of a control-plane node, over SSH on the other control-plane nodes. By default only if its Node object is deleted."
        )
    )
    var removeEtcdMember: Bool?

    /// True if an option declares the node's machine powered off. The node's pods are then removed without waiting for
    /// its kubelet.
    var isRequested: Bool { confirmOff != nil || offCheck != nil }

    func validate() throws {
        if removeEtcdMember == true, !isRequested {
            throw ValidationError(
                "--remove-etcd-member: is for a machine that is off: add --powered-off or --off-check"
            )
        }
    }

    var proof: NodePowerOffVerifier {
        NodePowerOffVerifier(confirmedNode: confirmOff, check: offCheck, removesEtcdMember: removeEtcdMember)
    }
}
