/// Finds nodes with enough room quickly: a tree of the most that any node below has, by resource.
struct FreeCapacityIndex {
    /// The places of one height: the lowest are the nodes, and each higher one stands for a few of those below.
    private struct TreeLevel {
        /// Where its places begin among all.
        var start: Int
        var count: Int
    }

    /// How many places are under one. One node in a dozen has room, so passing neighbours is quicker than going up and down.
    private static let fan = 16
    /// What a place has of everything that is not in the index: less than anybody.
    private static let absent = Int64.min
    /// So many nodes are looked through faster one by one.
    static let few = 128

    private let width: Int
    private let rows: [TreeLevel]
    /// By place and resource.
    private var most: [Int64]

    var isUsed: Bool { !rows.isEmpty }

    init(nodes: Int, width: Int) {
        self.width = width
        var rows: [TreeLevel] = []
        var (start, count) = (0, nodes > Self.few ? nodes : 0)
        while count > 0 {
            rows.append(TreeLevel(start: start, count: count))
            start += count
            count = count == 1 ? 0 : (count + Self.fan - 1) / Self.fan
        }
        self.rows = rows
        most = Array(repeating: Self.absent, count: start * width)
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
        var (place, old, new) = (node, most[node * width + column], value)
        most[node * width + column] = new
        for (below, row) in zip(rows, rows.dropFirst()) {
            place /= Self.fan
            let common = (row.start + place) * width + column
            let before = most[common]
            // Another place below has as much, or more.
            if new <= before, old < before { return }
            if new < before {
                let children = place * Self.fan..<min(below.count, (place + 1) * Self.fan)
                new = children.reduce(new) { max($0, most[(below.start + $1) * width + column]) }
            }
            if new == before { return }
            most[common] = new
            old = before
        }
    }

    /// What a row of `requests` asks, as ``first(from:having:)`` wants it: what is not asked is there on every node of the index.
    func wish(_ requests: ResourceTable, _ row: Int) -> [Int64] {
        (0..<width).map { requests[row, $0] > 0 ? requests[row, $0] : Self.absent + 1 }
    }

    /// The first node from `start` on that has all of it.
    ///
    /// The hottest loop of all, so it goes over the bare memory.
    func first(from start: Int, having wish: [Int64]) -> Int? {
        most.withUnsafeBufferPointer { most in
            wish.withUnsafeBufferPointer { wish in first(from: start, most, wish) }
        }
    }

    private func first(
        from start: Int,
        _ most: UnsafeBufferPointer<Int64>,
        _ wish: UnsafeBufferPointer<Int64>
    ) -> Int? {
        var (height, place, row) = (0, start, rows[0])
        while place < row.count {
            let amounts = (row.start + place) * width
            // Mostly CPU and memory decide.
            var covers = most[amounts] >= wish[0] && most[amounts + 1] >= wish[1]
            if covers { for column in 2..<width where most[amounts + column] < wish[column] { covers = false } }
            if covers, height == 0 { return place }
            if covers {
                (height, place) = (height - 1, place * Self.fan)
                row = rows[height]
                continue
            }
            place += 1
            while place % Self.fan == 0, height < rows.count - 1 {
                (height, place) = (height + 1, place / Self.fan)
                row = rows[height]
            }
        }
        return nil
    }
}
