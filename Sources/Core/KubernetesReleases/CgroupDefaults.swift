/// Which systems have version 1 of control groups unless somebody has changed that.
enum CgroupDefaults {
    /// - Parameter image: as a node names its system.
    static func usesV1(on image: String) -> Bool { systems.contains(where: "\(image) ".hasPrefix) }

    private static let systems: [String] =
        suse + [
            "Amazon Linux 2 ", "AlmaLinux 8", "CentOS Linux 7", "CentOS Linux 8", "CentOS Stream 8",
            "Debian GNU/Linux 9", "Debian GNU/Linux 10", "Oracle Linux Server 7", "Oracle Linux Server 8",
            "Red Hat Enterprise Linux 8", "Red Hat Enterprise Linux Server 7", "Rocky Linux 8", "Ubuntu 16.04",
            "Ubuntu 18.04", "Ubuntu 20.04",
        ]

    /// The default changed with 15 SP6.
    private static let suse: [String] =
        ["SUSE Linux Enterprise Server 12"]
        + (1...5).flatMap { ["SUSE Linux Enterprise Server 15 SP\($0) ", "openSUSE Leap 15.\($0) "] }
}
