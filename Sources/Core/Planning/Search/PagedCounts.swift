import PlanModel

/// A long list of counts that is cheap to copy and change. Copies share their pages, and a change copies only one page.
///
/// The search copies its state for each trial. With one count for each anti-affinity rule and node, a plain array would
/// have tens of megabytes in a large cluster.
struct PagedCounts: Sendable {
    private static var pageSize: Int { 1 << pageBits }
    private static var pageBits: Int { 11 }

    private var pages: [[Int32]]

    /// Creates at least `count` counts, all zero.
    init(count: Int) {
        let zeros = [Int32](repeating: 0, count: min(count, Self.pageSize))
        pages = Array(repeating: zeros, count: (count + Self.pageSize - 1) / Self.pageSize)
    }

    @inline(__always)
    subscript(index: Int) -> Int32 { pages[index >> Self.pageBits][index & (Self.pageSize - 1)] }

    @inline(__always)
    mutating func add(_ change: Int32, at index: Int) {
        pages[index >> Self.pageBits][index & (Self.pageSize - 1)] += change
    }
}
