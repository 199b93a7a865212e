package import PlanModel
package import Rollout

/// What a machine has told over SSH about itself, and about the work that awaits it.
package struct MachineObservation: Hashable, Sendable {
    /// The parts of the machine's last boot, in seconds.
    package struct Boot: Hashable, Sendable {
        /// The time before the kernel started. Nil for a physical machine whose firmware does not report it.
        package var firmware: Double?
        package var kernel: Double
        package var services: Double

        package init(firmware: Double?, kernel: Double, services: Double) {
            (self.firmware, self.kernel, self.services) = (firmware, kernel, services)
        }
    }

    package var boot: Boot?
    /// The number of packages that the playbook will install.
    package var updates: Int?
    /// Those packages. Nil if the playbook does not list them.
    package var packages: [PackageUpdate]?
    /// Whether a reboot will be due after the updates.
    package var willReboot: Bool?
    package var needsMaintenance = true
    /// Nil if nothing keeps the node from being maintained in place, or if that was not asked.
    package var inPlaceObstacle: InPlaceObstacle?
    /// Nil if the playbook does not reboot.
    package private(set) var kexec: KexecFit?
    /// The updates count only when the line after the last one has arrived.
    private var unfinishedList: [PackageUpdate] = []

    package init() {}

    package var mayReboot: Bool { needsMaintenance && willReboot != false }

    /// Reads a line of `report_kexec`. `values` has at least four fields.
    package mutating func readKexec(_ values: [String]) {
        var fit = kexec ?? KexecFit()
        fit.read(values)
        kexec = fit
    }

    /// Reads a line of `report_updates` or of `check_way_back_of_updates`. `values` has at least four fields.
    package mutating func readUpdates(_ kind: String, _ values: [String]) {
        switch kind {
        case "update":
            let from = values[2].isEmpty ? nil : values[2]
            unfinishedList.append(
                PackageUpdate(values[0], from: from, to: values[1], needsReboot: values[3] == "reboot")
            )
        case "updates":
            (updates, willReboot) = (UInt16(values[0]).map { Int($0) }, values[1] == "reboot")
            if values[2] == "listed" { packages = unfinishedList }
            unfinishedList = []
        default:
            for (index, update) in (packages ?? []).enumerated() where update.name == values[0] {
                packages?[index].cannotGoBack = true
            }
        }
    }
}

extension MachineObservation.Boot {
    /// Prints what `init(output:)` reads. It changes nothing, and succeeds also without systemd.
    package static let script = """
        [ -d /run/systemd/system ] || exit 0
        systemctl show --property Virtualization --property FirmwareTimestampMonotonic \\
          --property UserspaceTimestampMonotonic --property FinishTimestampMonotonic || exit 0
        if systemd-detect-virt --container --quiet; then echo Container=yes; fi
        """

    /// Nil if the output has no finished boot.
    package init?(output: String) {
        var values: [Substring: Substring] = [:]
        for line in output.split(whereSeparator: \.isNewline) {
            let parts = line.split(separator: "=", maxSplits: 1)
            if parts.count == 2 { values[parts[0]] = parts[1] }
        }
        func seconds(_ name: Substring) -> Double? { values[name].flatMap { UInt64($0) }.map { Double($0) / 1e6 } }
        guard let begin = seconds("UserspaceTimestampMonotonic"), let end = seconds("FinishTimestampMonotonic"),
            end > begin
        else { return nil }
        // A container has the clock of its host, and starts neither firmware nor a kernel.
        if values["Container"] != nil {
            self.init(firmware: 0, kernel: 0, services: end - begin)
            return
        }
        let firmware = seconds("FirmwareTimestampMonotonic") ?? 0
        let isUnknown = firmware == 0 && values["Virtualization"] == nil
        self.init(firmware: isUnknown ? nil : firmware, kernel: begin, services: end - begin)
    }
}
