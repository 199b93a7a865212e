import PlanModel

/// The waves that the search has found, with the simulated cluster before and after them.
struct WaveSearchOutcome {
    let draft: PlanDraft
    let start: WaveSearchState
    let end: WaveSearchState
    /// The nodes that the search did not try to plan. They must be upgraded after the control-plane nodes, and some
    /// control-plane node could not be planned.
    let untriedNodes: [Int]
}
