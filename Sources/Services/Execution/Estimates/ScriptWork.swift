import ClusterModel

/// The work of a playbook script, in parts that take different times on different machines.
struct ScriptWork {
    /// The time that is the same on every machine, such as sleeps and the waits of kubeadm.
    var seconds = 0.0
    /// The work that depends on the machine, as a multiple of `MachineSpeed.serviceStart`.
    var serviceStarts = 0.0
    /// How often the script installs all pending updates.
    var systemUpdates = 0.0
    var reboots = 0.0
    /// True if the script runs a program of which nothing is known.
    var hasGuess = false

    mutating func add(_ other: ScriptWork, times share: Double = 1) {
        seconds += other.seconds * share
        serviceStarts += other.serviceStarts * share
        systemUpdates += other.systemUpdates * share
        reboots += other.reboots * share
        hasGuess = hasGuess || other.hasGuess && share > 0
    }

    /// - Parameter updates: the number of pending updates, if known.
    func seconds(on machine: MachineSpeed, updates: Int?) -> Double {
        // Without a count, the guess is 40 packages on an ordinary machine, and a few on a minimal system.
        let packages = updates.map { Double($0) } ?? 2 * machine.serviceStart
        let starts = serviceStarts + systemUpdates * packages / 5
        return seconds + starts * machine.serviceStart + reboots * machine.reboot
    }
}

extension ScriptWork {
    /// The work of a command that is in the table. Nil for any other command.
    static func known(_ command: ShellCommand, onControlPlane: Bool) -> ScriptWork? {
        let (program, arguments) = (command.program, Set(command.invocation.dropFirst()))
        if quickPrograms.contains(program) { return ScriptWork() }
        let row = table.first {
            $0.programs.contains(program) && $0.verbs.allSatisfy { !$0.isDisjoint(with: arguments) }
        }
        return row.map { onControlPlane ? $0.onControlPlane ?? $0.work : $0.work }
    }

    /// A function from an included file that is not in the table. Most of them only look at the machine.
    static let libraryFunction = ScriptWork(serviceStarts: 0.1)
    static let unknownProgram = ScriptWork(serviceStarts: 1.5, hasGuess: true)

    private struct Row {
        let programs: Set<String>
        /// The row applies if the arguments have a word of each set. In the table, a comma separates the sets.
        let verbs: [Set<String>]
        let work: ScriptWork
        let onControlPlane: ScriptWork?

        init(_ programs: String, _ verbs: String = "", _ work: ScriptWork, onControlPlane: ScriptWork? = nil) {
            self.programs = ScriptWork.words(programs)
            self.verbs = verbs.split(separator: ",").map { ScriptWork.words(String($0)) }
            (self.work, self.onControlPlane) = (work, onControlPlane)
        }
    }

    private static func words(_ text: String) -> Set<String> {
        Set(text.split(whereSeparator: \.isWhitespace).map(String.init))
    }

    private static let packageManagers = "apt apt-get dnf yum zypper apk"
    private static let installation = ScriptWork(seconds: 1, serviceStarts: 0.7)
    private static let systemUpdate = ScriptWork(seconds: 0.5, systemUpdates: 1)
    private static let download = ScriptWork(seconds: 1, serviceStarts: 1.5)
    private static let shortWork = ScriptWork(seconds: 0.3, serviceStarts: 0.2)
    /// kubeadm replaces four static pods in turn, and waits for the probes of each.
    private static let controlPlaneUpgrade = ScriptWork(seconds: 135, serviceStarts: 2)
    private static let controlPlaneRestart = ScriptWork(seconds: 45, serviceStarts: 1)

    /// Common programs, and the functions of the built-in library. The first row that matches applies.
    private static let table: [Row] = [
        Row(packageManagers, "--download-only --downloadonly", download),
        Row(packageManagers, "upgrade dist-upgrade full-upgrade patch dup distro-sync", systemUpdate),
        Row("dnf yum zypper", "update up", systemUpdate),
        Row("install_updates unattended-upgrade", "", systemUpdate),
        Row(packageManagers + " dpkg rpm", "install reinstall remove purge add -i -U -Uvh --install", installation),
        Row(packageManagers, "update refresh makecache", installation),
        Row("install_new install_files install_binaries install_rke2_packages with_docker_versions", "", installation),
        Row("fetch_updates bring_images bring_image_archives bring_k0s_bundle", "", download),
        Row("pull_talos_images pull_talos_installer", "", download),
        Row("crictl ctr docker podman", "pull import load", download),
        Row("run_check check_packages check_kubelet check_kubeadm check_images check_kept_settings", "", installation),
        // A restarted kubelet reports its static pods as not Ready until their next probes.
        Row("systemctl", "restart, kubelet k3s rke2-server $unit", shortWork, onControlPlane: ScriptWork(seconds: 15)),
        Row("wait_until_stable wait_for_k0s", "", ScriptWork(seconds: 5)),
        Row("systemctl service", "restart start stop reload try-restart", shortWork),
        Row("take_etcd_snapshot take_datastore_snapshot take_talos_snapshot back_up_k0s", "", shortWork),
        Row("kubeadm", "plan diff", shortWork),
        Row("kubeadm", "upgrade", shortWork, onControlPlane: controlPlaneUpgrade),
        Row("upgrade_control_plane", "", controlPlaneUpgrade),
        Row("renew_certificates", "", controlPlaneRestart),
        Row("replace_etcd upgrade_talos_component upgrade_helm_release", "", ScriptWork(seconds: 20, serviceStarts: 1)),
        // The node controller waits 40 to 50 seconds for a silent kubelet.
        Row("wait_until_not_ready", "", ScriptWork(seconds: 50)),
        Row("join_node", "", download, onControlPlane: controlPlaneRestart),
        Row("kubeadm", "join", download, onControlPlane: controlPlaneRestart),
        Row("upgrade_talos", "", ScriptWork(seconds: 30, serviceStarts: 2, reboots: 1)),
        Row("run_ansible_playbook ansible-playbook", "", ScriptWork(seconds: 1, serviceStarts: 0.5, hasGuess: true)),
        Row(
            "upgrade_with_kubespray",
            "",
            ScriptWork(seconds: 90, serviceStarts: 8),
            onControlPlane: ScriptWork(seconds: 270, serviceStarts: 8)
        ),
        Row(
            "prepare_kubespray_hosts upgrade_kubespray_network upgrade_kubespray_applications",
            "",
            ScriptWork(seconds: 60, serviceStarts: 4)
        ),
        Row(packageManagers + " dpkg rpm systemctl service kubeadm kubectl crictl ctr docker podman", "", ScriptWork()),
    ]

    private static let quickPrograms = words(
        """
        : . [ [[ apt-mark awk basename break cat cd chmod chown cmp command continue cp cut date diff dirname done echo
        exit export false find for grep head hostname id install kill ln local logger ls mkdir mktemp modprobe mount mv
        pgrep printf read readlink return rm rmdir sed set sort stat sync sysctl tail tee test touch tr trap true umask
        umount uname unset uptime wait wc
        """
    )
}
