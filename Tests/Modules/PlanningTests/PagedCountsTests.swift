import Testing

@testable import PlanModel
@testable import Planning

struct PagedCountsTests {
    @Test(arguments: [1, 2047, 2048, 2049, 10_000])
    func `each count is separate, and a change of a copy leaves the original as it was`(count: Int) {
        var original = PagedCounts(count: count)
        for index in 0..<count { original.add(Int32(index), at: index) }
        var copy = original
        copy.add(-7, at: count - 1)
        let expected = (0..<count).map { Int32($0) }
        #expect((0..<count).map { original[$0] } == expected)
        #expect((0..<count).map { copy[$0] } == Array(expected.dropLast()) + [Int32(count - 8)])
    }
}
