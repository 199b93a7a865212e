/// The waves that the search has found, with the simulated cluster before and after them.
struct WaveSearchOutcome {
    let draft: Draft
    let start: WaveState
    let end: WaveState
    /// Nodes that the search did not try, because they must wait for the nodes that it could not plan.
    let untriedNodes: [Int]
}
