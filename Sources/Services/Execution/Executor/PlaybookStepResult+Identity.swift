import NodeAPI
import Rollout

extension PlaybookStepResult {
    /// Records the node's machine ID and boot ID after a playbook step. A boot ID that differs from `before` means a
    /// reboot.
    mutating func recordIdentity(_ identity: MachineIdentity?, after before: MachineIdentity) {
        guard let identity else { return }
        if !identity.machineID.isEmpty { machineID = identity.machineID }
        if !before.bootID.isEmpty, !identity.bootID.isEmpty, identity.bootID != before.bootID {
            bootID = identity.bootID
        }
    }
}
