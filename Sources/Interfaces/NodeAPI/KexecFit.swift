package import PlanModel

/// What a machine has told about a reboot by kexec.
package struct KexecFit: Hashable, Sendable {
    package struct Obstacle: Hashable, Sendable {
        /// The first word that `kexec_obstacles` in `library/kexec.sh` prints.
        var code: String
        package var text: String

        /// True if kexec-tools is not installed. The machine reports this only if it has no other obstacle.
        package var isProgram: Bool { code == "program" }
    }

    package private(set) var obstacle: Obstacle?
    private var hardware = ""
    /// The running kernel and the next one.
    private var kernels = ""

    /// Reads the code and the text of an obstacle, the hardware and the kernels. Each may be empty.
    mutating func read(_ values: [String]) {
        if !values[0].isEmpty, obstacle == nil || obstacle?.isProgram == true || values[0] == "failed" {
            obstacle = Obstacle(code: values[0], text: values[1])
        }
        if !values[2].isEmpty { (hardware, kernels) = (values[2], values[3]) }
    }

    /// Groups the nodes that will reboot and can prove kexec for each other. A node without a peer is left out, because
    /// one of each group has to boot through its firmware.
    ///
    /// - Parameter accepts: true for an obstacle that does not count.
    package static func groups(
        of observations: [String: MachineObservation],
        _ changes: PlannedChanges,
        accepts: (Obstacle) -> Bool = { _ in false }
    ) -> [[String]] {
        let fits = observations.filter(\.value.mayReboot).compactMapValues(\.kexec)
        let failed = Set(fits.values.filter { $0.obstacle?.code == "failed" }.map(\.hardware))
        let kinds = changes.kinds(of: Array(fits.keys))
        let able = fits.filter { $0.value.obstacle.map(accepts) ?? true && !failed.contains($0.value.hardware) }
        let groups = Dictionary(grouping: able) { node, fit in
            let updates = observations[node]?.packages?.filter { $0.needsReboot == true }.map(\.target) ?? []
            return [kinds[node, default: ""], fit.hardware, fit.kernels] + updates.sorted()
        }
        return groups.values.filter { $0.count > 1 }.map { $0.map(\.key).sorted() }.sorted { $0[0] < $1[0] }
    }
}
