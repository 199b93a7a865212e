import ClusterModel
import Planning

/// The file with which `evenkeel order deliver` tells one site whether it may start a staged order.
///
/// A timer has no key, so the file is not signed. It can only start what people have signed for that site.
struct StageSignal: Hashable, Sendable, Codable {
    enum Instruction: String, Sendable, Codable {
        /// The site plans again, and does not start.
        case check
        case start, hold
    }

    static let fileSuffix = ".stage"

    /// The digest of the order.
    var order: String
    var site: String
    var instruction: Instruction
    /// By the desk's clock.
    var sentAt: Instant
    /// The time of the site's last report that the desk had. So the site can tell the age of this file by its own clock.
    var answers: Instant
    /// What the earlier stages have passed. Nil in the first stage, and if the desk or an earlier agent is too old to tell.
    var tested: ChangesByKind?
}
