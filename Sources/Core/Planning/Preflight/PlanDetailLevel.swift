/// How much a plan explains. Each level takes longer to compute than the one before.
package enum PlanDetailLevel: Comparable, Sendable {
    /// Only the waves. This is for callers that plan many times.
    case waves
    /// Also the reasons why nodes cannot be drained.
    case obstacles
    /// Also all warnings and notes for the user.
    case everything
}
