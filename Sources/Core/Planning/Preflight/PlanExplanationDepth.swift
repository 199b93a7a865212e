import PlanModel

/// How much a plan explains. Each level takes longer to compute than the one before.
package enum PlanExplanationDepth: Comparable, Sendable {
    /// The plan contains only the waves. This level is for callers that create many plans and need speed.
    case waves
    /// The plan contains the waves, and the reasons why nodes cannot be drained.
    case obstacles
    /// The plan contains the waves, the reasons why nodes cannot be drained, and all warnings and notes for the user.
    case everything
}
