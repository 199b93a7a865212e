extension Array where Element: Hashable {
    /// The elements in their order, each only once.
    package var withoutRepeats: [Element] {
        var seen: Set<Element> = []
        return filter { seen.insert($0).inserted }
    }
}
