import ClusterModel
import Config
import Execution
import Planning
import Support

extension EmbeddedPlaybook {
    /// Nil if this Evenkeel cannot read the playbook. The plan can then be shown, but not run.
    var parsed: Playbook? { tryOrLog { try Playbook.load(file: file, text: text) } }

    /// The warning about steps on the operator's computer. Nil if the playbook has none.
    var operatorStepWarning: LocalizableMessage? { tryOrLog { try OperatorStepList(of: self)?.warning } }
}

extension OperatorStepList {
    var warning: LocalizableMessage {
        "This playbook runs code on the operator's computer, with the operator's keys: \(text)."
    }
}
