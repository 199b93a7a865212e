import CEmbeddedFiles
package import ClusterModel
import EmbeddedTables

/// The table of all add-ons that Evenkeel knows, with the image names by which they are recognized.
package struct AddOnTable: Sendable {
    /// The name of an add-on's image repository, split into words at slashes, hyphens and underscores.
    private struct ImagePattern {
        var words: [Substring]
        var lastPart: Substring
        var hasFolder: Bool
        var addOn: String
        var shippedBy: String?

        init(_ repository: String, of addOn: String, shippedBy: String? = nil) {
            words = AddOnTable.words(of: repository[...])
            lastPart = AddOnTable.lastPart(of: repository[...])
            hasFolder = repository.contains("/")
            (self.addOn, self.shippedBy) = (addOn, shippedBy)
        }
    }

    package let addOns: [AddOn]
    let byName: [String: AddOn]
    /// The image name patterns, grouped by their last word. In each group, the longest pattern comes first.
    private let patterns: [Substring: [ImagePattern]]

    package static let standard = AddOnTable(
        EmbeddedTable.read([AddOn].self, from: embedded_add_ons_json)
    )

    init(_ addOns: [AddOn]) {
        self.addOns = addOns
        byName = Dictionary(addOns.map { ($0.name, $0) }) { first, _ in first }
        var all: [ImagePattern] = []
        for addOn in addOns {
            all += addOn.images.map { ImagePattern($0, of: addOn.name) }
            for (distribution, images) in addOn.shipped ?? [:] {
                all += images.map { ImagePattern($0, of: addOn.name, shippedBy: distribution) }
            }
        }
        patterns = Dictionary(grouping: all.sorted { $0.words.count > $1.words.count }) { $0.words.last ?? "" }
    }

    /// Returns the add-on that uses this image, or nil if the image is unknown.
    ///
    /// Registry mirrors rename images: `calico/node` can become `mirrored-calico-node` or just `node`. A plain `node`
    /// matches only if the workload's name ends in `calico-node`.
    package func addOn(ofImage image: String, in workload: String = "") -> RunningAddOn? {
        let plain = image.prefix { $0 != "@" }
        let tag = Self.lastPart(of: plain).drop { $0 != ":" }
        let repository = plain.dropLast(tag.count)
        let (words, lastPart) = (Self.words(of: repository), Self.lastPart(of: repository))
        let found = patterns[words.last ?? ""]?.first { pattern in
            if pattern.hasFolder, words.reversed().starts(with: pattern.words.reversed()) { return true }
            guard pattern.lastPart == lastPart, pattern.shippedBy == nil else { return false }
            return !pattern.hasFolder || Self.words(of: workload[...]).reversed().starts(with: pattern.words.reversed())
        }
        // Read the add-on's version from the image tag, starting at the first digit. A tag looks like `v3.28.1` or
        // `stable-2.14.10`.
        return found.map {
            RunningAddOn(name: $0.addOn, release: Version(tag.drop { !$0.isWholeNumber }), shippedBy: $0.shippedBy)
        }
    }

    private static func words(of name: Substring) -> [Substring] { name.split { "/-_".contains($0) } }

    private static func lastPart(of path: Substring) -> Substring { path.split(separator: "/").last ?? "" }
}
