import PlanModel

/// A tree for quickly finding nodes with enough free capacity. The leaves are the cluster's nodes. For each resource, a
/// tree entry holds the highest free amount among the leaves below it.
struct FreeCapacityIndex {
    /// One level of the tree. The lowest level has one entry for each node.
    private struct TreeLevel {
        /// The position of this tree level's first entry, in the flat list of all tree entries.
        var start: Int
        var count: Int
    }

    /// The number of children of each tree entry. Typically about one node in twelve has room for a pod. So a scan of
    /// 16 children usually finds a node, and is faster than searching a deeper tree.
    private static let fanOut = 16
    /// The free capacity that is stored for a node outside the index. It is lower than any request, so the node never
    /// matches.
    private static let notIndexed = Int64.min
    /// Up to this many nodes, a linear scan is faster than the index.
    static let linearScanLimit = 128

    private let width: Int
    private let levels: [TreeLevel]
    /// For each tree entry and resource: the highest free amount among the cluster nodes below that entry.
    private var maxFree: [Int64]

    var isUsed: Bool { !levels.isEmpty }

    init(nodes: Int, width: Int) {
        self.width = width
        var rows: [TreeLevel] = []
        var (start, count) = (0, nodes > Self.linearScanLimit ? nodes : 0)
        while count > 0 {
            rows.append(TreeLevel(start: start, count: count))
            start += count
            count = count == 1 ? 0 : (count + Self.fanOut - 1) / Self.fanOut
        }
        self.levels = rows
        maxFree = Array(repeating: Self.notIndexed, count: start * width)
    }

    /// Adds or updates the free capacity of a node.
    mutating func set(_ node: Int, _ free: ResourceAmountMatrix) {
        for column in 0..<width { change(node, column, to: free[node, column]) }
    }

    mutating func remove(_ node: Int) {
        if !isUsed { return }
        for column in 0..<width { change(node, column, to: Self.notIndexed) }
    }

    private mutating func change(_ node: Int, _ column: Int, to value: Int64) {
        var (entry, old, new) = (node, maxFree[node * width + column], value)
        if new == old { return }
        maxFree[node * width + column] = new
        for height in 1..<levels.count {
            let (below, row) = (levels[height - 1], levels[height])
            entry /= Self.fanOut
            let common = (row.start + entry) * width + column
            let before = maxFree[common]
            // Stop here, because the parent's maximum does not change: another child has the highest value.
            if new <= before, old < before { return }
            if new < before {
                let children = entry * Self.fanOut..<min(below.count, (entry + 1) * Self.fanOut)
                for child in children { new = max(new, maxFree[(below.start &+ child) &* width &+ column]) }
            }
            if new == before { return }
            maxFree[common] = new
            old = before
        }
    }

    /// Converts one pod's requests into a query for ``first(from:having:)``. If the pod does not request a resource,
    /// any free amount of it is enough.
    func query(_ requests: ResourceAmountMatrix, _ row: Int) -> [Int64] {
        (0..<width).map { requests[row, $0] > 0 ? requests[row, $0] : Self.notIndexed + 1 }
    }

    /// The first node at or after `start` that has all requested amounts.
    ///
    /// This is the hottest loop of the search, so it uses unsafe buffers.
    func first(from start: Int, having needed: [Int64]) -> Int? {
        maxFree.withUnsafeBufferPointer { maxima in
            needed.withUnsafeBufferPointer { needed in first(from: start, maxima, needed) }
        }
    }

    private func first(
        from start: Int,
        _ maxima: UnsafeBufferPointer<Int64>,
        _ needed: UnsafeBufferPointer<Int64>
    ) -> Int? {
        var (height, entry, row) = (0, start, levels[0])
        while entry < row.count {
            let amounts = (row.start + entry) * width
            // Check CPU and memory first, because they usually decide whether a pod fits.
            var covers = maxima[amounts] >= needed[0] && maxima[amounts + 1] >= needed[1]
            if covers { for column in 2..<width where maxima[amounts + column] < needed[column] { covers = false } }
            if covers, height == 0 { return entry }
            if covers {
                (height, entry) = (height - 1, entry * Self.fanOut)
                row = levels[height]
                continue
            }
            entry += 1
            while entry % Self.fanOut == 0, height < levels.count - 1 {
                (height, entry) = (height + 1, entry / Self.fanOut)
                row = levels[height]
            }
        }
        return nil
    }
}
