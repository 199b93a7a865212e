/// Finds nodes with enough room quickly: a tree of the most that any node below has, by resource.
struct FreeCapacityIndex {
    /// The places of one height: the lowest are the nodes, and each higher one stands for a few of those below.
    private struct TreeLevel {
        /// Where its places begin among all.
        var start: Int
        var count: Int
    }

    /// How many places are under one. One node in a dozen has room, so passing neighbours is quicker than going up and down.
    private static let fanOut = 16
    /// What a place has of everything that is not in the index: less than anybody.
    private static let absent = Int64.min
    /// So many nodes are looked through faster one by one.
    static let linearScanLimit = 128

    private let width: Int
    private let levels: [TreeLevel]
    /// By place and resource.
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
        maxFree = Array(repeating: Self.absent, count: start * width)
    }

    /// Puts in, or brings up to date, what a node has free.
    mutating func set(_ node: Int, _ free: ResourceTable) {
        for column in 0..<width { change(node, column, to: free[node, column]) }
    }

    mutating func remove(_ node: Int) {
        if !isUsed { return }
        for column in 0..<width { change(node, column, to: Self.absent) }
    }

    private mutating func change(_ node: Int, _ column: Int, to value: Int64) {
        var (entry, old, new) = (node, maxFree[node * width + column], value)
        maxFree[node * width + column] = new
        for (below, row) in zip(levels, levels.dropFirst()) {
            entry /= Self.fanOut
            let common = (row.start + entry) * width + column
            let before = maxFree[common]
            // Another place below has as much, or more.
            if new <= before, old < before { return }
            if new < before {
                let children = entry * Self.fanOut..<min(below.count, (entry + 1) * Self.fanOut)
                new = children.reduce(new) { max($0, maxFree[(below.start + $1) * width + column]) }
            }
            if new == before { return }
            maxFree[common] = new
            old = before
        }
    }

    /// What a row of `requests` asks, as ``first(from:having:)`` wants it: what is not asked is there on every node of the index.
    func query(_ requests: ResourceTable, _ row: Int) -> [Int64] {
        (0..<width).map { requests[row, $0] > 0 ? requests[row, $0] : Self.absent + 1 }
    }

    /// The first node from `start` on that has all of it.
    ///
    /// The hottest loop of all, so it goes over the bare memory.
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
            // Mostly CPU and memory decide.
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
