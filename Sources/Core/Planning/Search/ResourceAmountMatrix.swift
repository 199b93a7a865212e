import ClusterModel
import PlanModel

/// A table of resource amounts in one block of memory, with a row for each node or pod.
struct ResourceAmountMatrix {
    let width: Int
    private(set) var values: [Int64]

    init(rows: Int, width: Int) {
        self.width = width
        values = Array(repeating: 0, count: rows * width)
    }

    init(_ rows: [ResourceAmounts], names: [String]) {
        width = names.count
        values = []
        values.reserveCapacity(rows.count * width)
        for row in rows {
            values.append(row.cpu)
            values.append(row.memory)
            values.append(row.ephemeralStorage)
            values.append(row.pods)
            for name in names.dropFirst(4) {
                values.append(row.extended.isEmpty ? 0 : row.extended[name, default: 0])
            }
        }
    }

    subscript(row: Int, column: Int) -> Int64 {
        get { values[row &* width &+ column] }
        set { values[row &* width &+ column] = newValue }
    }

    mutating func add(_ other: ResourceAmountMatrix, _ row: Int, to target: Int) {
        for column in 0..<width { values[target &* width &+ column] += other[row, column] }
    }

    mutating func subtract(_ other: ResourceAmountMatrix, _ row: Int, from target: Int) {
        for column in 0..<width { values[target &* width &+ column] -= other[row, column] }
    }

    /// True if `row` of `requests` fits into row `target` of this matrix, for every resource. For example, a pod fits
    /// on a node.
    func covers(_ requests: ResourceAmountMatrix, _ row: Int, at target: Int) -> Bool {
        for column in 0..<width {
            let wanted = requests[row, column]
            if wanted > 0, wanted > self[target, column] { return false }
        }
        return true
    }

    /// The sum of each column.
    func sums() -> [Int64] {
        var sums: [Int64] = Array(repeating: 0, count: width)
        for (index, value) in values.enumerated() { sums[index % width] += value }
        return sums
    }

    /// The weighted sum of each row, with one weight for each column.
    func weighted(by weights: [Double]) -> [Double] {
        (0..<values.count / width).map { row in
            weights.indices.reduce(0) { $0 + Double(self[row, $1]) * weights[$1] }
        }
    }
}
