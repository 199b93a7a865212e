import ClusterModel

extension Array where Element: Equatable {
    /// Keeps only the last object of each name. Returns the names whose duplicates differed.
    mutating func removeDuplicates<Name: Hashable>(by name: KeyPath<Element, Name>) -> [Name] {
        var positions: [Name: Int] = [:]
        var different: [Name] = []
        var kept: [Element] = []
        for object in self {
            let name = object[keyPath: name]
            if let position = positions[name] {
                if kept[position] != object { different.append(name) }
                kept[position] = object
            } else {
                positions[name] = kept.count
                kept.append(object)
            }
        }
        if kept.count < count { self = kept }
        return different
    }
}

extension [Pod] {
    /// A small sort key: the namespace's rank, and the first 32 bytes of the pod's name. The pod names of one workload
    /// usually differ from about byte 20.
    private struct NamespaceAndNameSortKey {
        var namespace: UInt32
        var index: UInt32
        var name: (UInt64, UInt64, UInt64, UInt64)
    }

    /// Sorts the pods by namespace and name, in place to avoid copies. Keeps the last of any duplicates.
    ///
    /// - Returns: the IDs of the duplicates that differed.
    mutating func sortAndDeduplicate() -> [PodID] {
        let ranks = ranksOfNamespaces
        var order = indices.map { index in
            NamespaceAndNameSortKey(
                namespace: ranks[index],
                index: UInt32(index),
                name: Self.sortablePrefix(of: self[index].id.name)
            )
        }
        order.sort { left, right in
            if left.namespace != right.namespace { return left.namespace < right.namespace }
            if left.name != right.name { return left.name < right.name }
            let (one, other) = (self[Int(left.index)].id.name, self[Int(right.index)].id.name)
            return one == other ? left.index < right.index : one < other
        }
        rearrange(order.map(\.index))
        return dropEarlierOnes()
    }

    /// For each pod in this array: the position of the pod's namespace among all namespaces, sorted by name.
    private var ranksOfNamespaces: [UInt32] {
        let starts = indices.filter { $0 == 0 || !self[$0].sharesTemplate(with: self[$0 - 1]) }
        let names = Set(starts.map { self[$0].id.namespace }).sorted()
        let numbers = Dictionary(uniqueKeysWithValues: zip(names, UInt32(0)...))
        var ranks: [UInt32] = []
        for (start, end) in zip(starts, starts.dropFirst() + [count]) {
            ranks += repeatElement(numbers[self[start].id.namespace, default: 0], count: end - start)
        }
        return ranks
    }

    /// The first 32 bytes of the name, as integers that sort in the same order.
    private static func sortablePrefix(of name: String) -> (UInt64, UInt64, UInt64, UInt64) {
        var name = name
        return name.withUTF8 { bytes in
            var start: (UInt64, UInt64, UInt64, UInt64) = (0, 0, 0, 0)
            Swift.withUnsafeMutableBytes(of: &start) { $0.copyBytes(from: bytes.prefix($0.count)) }
            return (start.0.bigEndian, start.1.bigEndian, start.2.bigEndian, start.3.bigEndian)
        }
    }

    /// Moves the pod at `sources[i]` to index i. Applies the permutation in place, cycle by cycle, so that no pod is
    /// copied.
    private mutating func rearrange(_ sources: [UInt32]) {
        var sources = sources
        withUnsafeMutableBufferPointer { pods in
            for start in pods.indices where sources[start] != start {
                let first = pods.moveElement(from: start)
                var position = start
                while Int(sources[position]) != start {
                    let source = Int(sources[position])
                    pods.initializeElement(at: position, to: pods.moveElement(from: source))
                    sources[position] = UInt32(position)
                    position = source
                }
                pods.initializeElement(at: position, to: first)
                sources[position] = UInt32(position)
            }
        }
    }

    private mutating func dropEarlierOnes() -> [PodID] {
        var earlier: [Int] = []
        var different: [PodID] = []
        for index in indices.dropFirst() where self[index - 1].hasSameID(as: self[index]) {
            earlier.append(index - 1)
            if self[index - 1] != self[index] { different.append(self[index].id) }
        }
        for index in earlier.reversed() { remove(at: index) }
        return different
    }
}
