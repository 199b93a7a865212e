/// Knows which operating systems use cgroup v1 by default.
enum CgroupDefaults {
    /// True if the operating system uses cgroup v1 by default.
    ///
    /// - Parameter image: The OS image that a node reports.
    static func usesV1(on image: String) -> Bool { systems.contains(where: "\(image) ".hasPrefix) }

    private static let systems: [String] =
        suse + [
            "Amazon Linux 2 ", "AlmaLinux 8", "CentOS Linux 7", "CentOS Linux 8", "CentOS Stream 8",
            "Debian GNU/Linux 9", "Debian GNU/Linux 10", "Oracle Linux Server 7", "Oracle Linux Server 8",
            "Red Hat Enterprise Linux 8", "Red Hat Enterprise Linux Server 7", "Rocky Linux 8", "Ubuntu 16.04",
            "Ubuntu 18.04", "Ubuntu 20.04",
        ]

    /// The SUSE releases that use cgroup v1 by default. From 15 SP6 on, the default is cgroup v2.
    private static let suse: [String] =
        ["SUSE Linux Enterprise Server 12"]
        + (1...5).flatMap { ["SUSE Linux Enterprise Server 15 SP\($0) ", "openSUSE Leap 15.\($0) "] }
}
