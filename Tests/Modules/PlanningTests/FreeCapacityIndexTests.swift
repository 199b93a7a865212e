import ClusterModel
import TestSupport
import Testing

@testable import PlanModel
@testable import Planning

/// Compares the index with a linear search over all nodes.
struct FreeCapacityIndexTests {
    @Test(arguments: [129, 256, 257, 1000, 4097])
    func `the index finds the first node with enough free capacity after random updates`(nodes: Int) {
        var random = SplitMix(seed: UInt64(nodes))
        let names = ["cpu", "memory", "ephemeral-storage", "pods", "example.com/gpu"]
        func amounts() -> ResourceAmounts {
            func amount(_ most: Int64) -> Int64 { Int64.random(in: -1...most, using: &random) }
            let devices = ["example.com/gpu": amount(2)]
            return ResourceAmounts(
                cpu: amount(9),
                memory: amount(9),
                ephemeralStorage: 0,
                pods: amount(5),
                extended: devices
            )
        }
        var free = ResourceAmountMatrix((0..<nodes).map { _ in amounts() }, names: names)
        var isIn = Array(repeating: false, count: nodes)
        var index = FreeCapacityIndex(nodes: nodes, width: names.count)
        #expect(index.isUsed)
        for _ in 0..<3000 {
            let node = Int.random(in: 0..<nodes, using: &random)
            switch Int.random(in: 0..<3, using: &random) {
            case 0:
                index.remove(node)
                isIn[node] = false
            case 1:
                free.add(ResourceAmountMatrix([amounts()], names: names), 0, to: node)
                fallthrough
            default:
                index.set(node, free)
                isIn[node] = true
            }
            let wanted = ResourceAmountMatrix([amounts()], names: names)
            let start = Int.random(in: 0...nodes, using: &random)
            let expected = (start..<nodes).first { isIn[$0] && free.covers(wanted, 0, at: $0) }
            #expect(index.first(from: start, having: index.query(wanted, 0)) == expected)
        }
    }
}
