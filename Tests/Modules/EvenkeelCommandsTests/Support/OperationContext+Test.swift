import Operations
import TestClocks

extension OperationContext {
    /// A context in virtual time, without a user.
    static var silent: OperationContext { OperationContext(time: AutoAdvancingClock()) { _ in } }
}
