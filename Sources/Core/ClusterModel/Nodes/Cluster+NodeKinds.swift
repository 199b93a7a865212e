extension Cluster {
    /// Returns the kind of each of these nodes, such as `worker, Ubuntu 22.04, generic, amd64`.
    ///
    /// A kind has what makes a patch act differently, and nothing that a patch changes.
    package func kinds(of names: [String]) -> [String: String] {
        let controlPlane = controlPlane
        let known: [Node] = names.compactMap { node($0) }
        return known.reduce(into: [:]) { kinds, node in
            let role = controlPlane.contains(node.name) ? "control plane" : "worker"
            // Debian's usual kernels have the architecture as their flavor.
            let flavor = node.kernelFlavor == node.architecture ? "" : node.kernelFlavor
            let software = [node.systemRelease, flavor, node.architecture ?? ""]
            let driven = devices.capacity[node.name, default: [:]].filter { $0.value > 0 }.map(\.key).sorted()
            let parts = Array([[role], node.otherRoles, software, node.hardware, driven].joined())
            kinds[node.name] = parts.filter { !$0.isEmpty }.joined(separator: ", ")
        }
    }
}

extension Node {
    private static let rolePrefix = "node-role.kubernetes.io/"
    private static let usualRoles: Set<Substring> = [
        "worker", "node", "control-plane", "controlplane", "master", "etcd",
    ]
    /// Red Hat's kernels have no suffix for their flavor, so these words tell it.
    private static let redHatFlavors = ["rt", "uek", "64k", "elrepo"]

    fileprivate var otherRoles: [String] {
        labels.keys.filter { $0.hasPrefix(Self.rolePrefix) }.map { $0.dropFirst(Self.rolePrefix.count) }
            .filter { !Self.usualRoles.contains($0) }.map(String.init).sorted()
    }

    /// The system without its point release: `Ubuntu 22.04` for `Ubuntu 22.04.3 LTS`, and `Rocky Linux 9` for 9.4.
    fileprivate var systemRelease: String {
        let name = systemImage.prefix { !$0.isNumber }
        let number = systemImage.dropFirst(name.count).prefix(while: \.isNumber)
        let month = systemImage.dropFirst(name.count + number.count).prefix(3)
        return name.filter { $0 != "(" } + number + ([".04", ".10"].contains(month) && name == "Ubuntu " ? month : "")
    }

    /// For example, `generic` for `6.8.0-48-generic`.
    fileprivate var kernelFlavor: String {
        let suffix = kernelVersion.split(separator: "-").dropFirst().drop { $0.first?.isLetter != true }
        return suffix.isEmpty
            ? Self.redHatFlavors.first { kernelVersion.contains($0) } ?? "" : suffix.joined(separator: "-")
    }

    /// The family of the machine's type without its size, and the devices that the node offers.
    fileprivate var hardware: [String] {
        let type = labels["node.kubernetes.io/instance-type"] ?? ""
        let family = type.prefix { $0 != "." }.split(separator: "-").filter { !$0.allSatisfy(\.isNumber) }
        let devices = allocatable.extended.filter { name, amount in
            amount > 0 && name.contains("/") && !counterResourceNames.contains(name)
        }
        return [family.joined(separator: "-"), labels["nvidia.com/gpu.product"] ?? ""] + devices.keys.sorted()
    }
}
