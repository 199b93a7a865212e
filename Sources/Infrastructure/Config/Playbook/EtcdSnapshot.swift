import BuiltInPlaybooks

/// The etcd snapshot that Evenkeel takes before it upgrades a control plane with a playbook that takes none.
///
/// A plan has it as a task. The playbook's text, and so its digest, stay as they are.
package enum EtcdSnapshot {
    /// Every playbook accepts this input. It names the directory of the snapshots, or declines them.
    package static let inputName = "SNAPSHOT_DIR"
    package static let taskName = "built-in etcd snapshot"
    package static let adviceToDecline = "if you back up etcd yourself, plan with --input \(inputName)=none"

    package static let step = PlaybookStep(
        name: taskName,
        run: script(calling: "take_etcd_snapshot"),
        timeout: .seconds(1200),
        retries: 2
    )
    package static let preflight = PlaybookStep(
        name: "an etcd snapshot can be taken",
        run: script(calling: "check_etcd_snapshot")
    )

    /// The functions with which the built-in playbooks save the cluster's data.
    private static let functions: Set<Substring> = [
        "take_etcd_snapshot", "take_datastore_snapshot", "take_talos_snapshot", "back_up_k0s",
    ]

    /// False if the playbook takes a snapshot itself, or if the user has declined it.
    package static func isNeeded(with playbook: Playbook, inputs: [String: String]) -> Bool {
        let directory = inputs[inputName] ?? playbook.inputs.first { $0.name == inputName }?.default
        let steps =
            playbook.steps(for: .firstControlPlane) + playbook.steps(for: .controller) + playbook.onceSteps.map(\.step)
        return directory != "none" && !steps.flatMap(\.commands).joined().contains(where: functions.contains)
    }

    /// The library is part of the script, so that its functions replace none in the playbook's own scripts.
    private static func script(calling function: String) -> String {
        (BuiltInPlaybooks.text(of: "library/etcd.sh") ?? "")
            + "\(inputName)=${\(inputName):-/var/backups/evenkeel}; \(function)\n"
    }
}
