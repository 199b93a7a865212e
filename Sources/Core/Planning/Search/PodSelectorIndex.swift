import ClusterModel
import PlanModel

/// Finds the unfinished pods that match a label selector. For speed, the pods are indexed by one label of each
/// selector, and only pods with that label are tested.
struct PodSelectorIndex {
    private struct Label: Hashable {
        var key: String
        var value: String
    }

    private let pods: [Pod]
    /// For each pod: a number that identifies its pod template. Pods with the same template have the same labels.
    private let templateNumbers: [Int32]
    private let live: [Int]
    private var numbers: [Label: Int] = [:]
    /// Indexed by the number of the label.
    private var podsByLabel: [[Int]] = []

    /// Builds an index of the pods by label.
    ///
    /// - Parameter selectors: All label selectors that will be queried later.
    init(_ pods: [Pod], templateNumbers: [Int32], for selectors: [LabelSelector]) {
        self.pods = pods
        self.templateNumbers = templateNumbers
        let live = pods.indices.filter { !pods[$0].isFinished }
        self.live = live
        let keys = Set(selectors.compactMap { Self.indexLabel(of: $0)?.key }).sorted()
        for key in keys {
            var row = Int32(-1)
            var number: Int?
            for pod in live {
                if templateNumbers[pod] != row {
                    row = templateNumbers[pod]
                    number = pods[pod].labels[key].map { self.number(of: Label(key: key, value: $0)) }
                }
                if let number { podsByLabel[number].append(pod) }
            }
        }
    }

    private mutating func number(of label: Label) -> Int {
        if let known = numbers[label] { return known }
        numbers[label] = podsByLabel.count
        podsByLabel.append([])
        return podsByLabel.count - 1
    }

    private static func indexLabel(of selector: LabelSelector) -> Label? {
        selector.matchLabels.min { $0.key < $1.key }.map { Label(key: $0.key, value: $0.value) }
    }

    /// The indices of the matching pods, in ascending order.
    func pods(matching selector: LabelSelector, where isIncluded: (Pod) -> Bool) -> [Int] {
        let candidates =
            Self.indexLabel(of: selector).map { label in numbers[label].map { podsByLabel[$0] } ?? [] } ?? live
        var last: (row: Int32, matches: Bool) = (-1, false)
        return candidates.filter { pod in
            if templateNumbers[pod] != last.row { last = (templateNumbers[pod], selector.matches(pods[pod].labels)) }
            return last.matches && isIncluded(pods[pod])
        }
    }
}
