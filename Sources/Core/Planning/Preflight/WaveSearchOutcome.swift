/// The waves that the search has found, with the simulated cluster before and after them.
struct WaveSearchOutcome {
    let draft: PlanDraft
    let start: WaveSearchState
    let end: WaveSearchState
    /// Nodes that the search did not try, because they must wait for the nodes that it could not plan.
    let untriedNodes: [Int]
}
