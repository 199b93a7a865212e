import ClusterModel
import Config

/// A call of Evenkeel's own shell functions. They come from this program, so saved plans and all playbooks get them.
struct MachineScript {
    let step: PlaybookStep
    let variables: [String: String]

    /// The files of `library/` that a script needs.
    enum Library {
        case boot, preflight, connections, wayBack, inPlace

        fileprivate var files: [String] {
            switch self {
            case .boot:
                [
                    "machine-state", "reboot", "kernel-checks", "grub", "trial-boot", "trial-countdown", "kexec",
                    "preflight",
                ]
                    + ["boot-checks", "boot-firewall", "boot-network", "boot-units", "scheduled-jobs"]
            case .preflight: Self.boot.files + ["files", "services", "kubelet-checks", "etcd", "static-pods"]
            case .connections:
                ["connections", "connections-in-use", "files", "services", "preflight"]
                    + ["pod-environment", "own-servers", "etcd", "kubeadm", "static-pods", "self-updates"]
            case .inPlace: ["in-place", "in-place-checks", "reboot", "machine-state", "connections"]
            case .wayBack: (PlaybookShellLibrary.names(withNeedsOf: "way-back") + Self.boot.files).withoutRepeats
            }
        }
    }

    private static let passedVariables: Set = [
        "NODE", "NODE_ADDRESS", "ROLE", "RUN_ID", "TRIAL_BOOT", "KUBELET_VERSION", "RUNTIME_VERSION",
    ]

    /// - Parameter needsSystemd: true if the script does nothing on a machine without systemd.
    init(
        _ name: String,
        _ call: String,
        from library: Library,
        become: Bool = true,
        needsSystemd: Bool = true,
        variables: [String: String],
        rebootTimeout: Duration = .zero
    ) {
        let script = (needsSystemd ? "[ -d /run/systemd/system ] || exit 0; " : "") + "export LC_ALL=C; \(call)"
        step = PlaybookStep(name: name, run: script, become: become)
        var all = variables.filter { Self.passedVariables.contains($0.key) }
        all["TRIAL_SECONDS"] = "\(Self.trialTime(input: variables["TRIAL_BOOT"], rebootTimeout).components.seconds)"
        all["REBOOT_SECONDS"] = "\(rebootTimeout.components.seconds)"
        self.variables = all.merging(PlaybookShellLibrary.variables(ofBuiltIn: library.files)) { $1 }
    }

    /// How long a new kernel waits for Evenkeel's login. Zero if the input turns the trial off.
    static func trialTime(input: String?, _ rebootTimeout: Duration) -> Duration {
        if ["no", "false", "off"].contains(input?.lowercased()) { return .zero }
        return input.flatMap { DurationSyntax.parse($0) } ?? max(.seconds(180), rebootTimeout / 3)
    }
}
