import Orders
import Rollout

extension RunApproval {
    /// The note goes into a command line, and into the copy of the run in the cluster.
    private static let longestNote = 2000

    init(_ order: WorkOrder, signers: [String]) {
        self.init(approvers: signers, order: order.serial, note: order.note.map { String($0.prefix(Self.longestNote)) })
    }
}
