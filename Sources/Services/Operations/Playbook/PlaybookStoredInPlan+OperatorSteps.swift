package import ClusterModel
package import Config
import Execution
import PlanModel
import Support

extension PlaybookStoredInPlan {
    /// Nil if this Evenkeel cannot read the playbook. The plan can then be shown, but not run.
    package var parsed: Playbook? { tryOrLog { try Playbook.load(file: file, text: text) } }

    /// Warns that the playbook runs steps on the user's own computer. Nil if it has no such step.
    package var operatorStepWarning: LocalizableMessage? {
        tryOrLog { try LocallyExecutedPlaybookSteps(of: self)?.warning }
    }
}

extension LocallyExecutedPlaybookSteps {
    var warning: LocalizableMessage {
        "This playbook runs code on the operator's host, with access to the operator's keys (steps: \(text))."
    }
}
