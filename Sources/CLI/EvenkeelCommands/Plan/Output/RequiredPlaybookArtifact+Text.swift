import ClusterModel
import Operations

extension [RequiredPlaybookArtifact] {
    /// Lists the files and images that the user must make available to the nodes. If none is missing, only `--verbose`
    /// shows the list.
    func lines(_ style: TextLayoutOptions) -> [String] {
        if isEmpty { return [] }
        let missing = count { !$0.missingOn.isEmpty }
        if missing == 0, !style.isVerbose {
            return ["The site has all required files and images (\(count) in total; --verbose lists them)."]
        }
        var lines = ["Required files and images: the site is missing \(missing) of \(count)"]
        var group = ""
        for file in self {
            if file.group != group { lines.append("  \(file.group)") }
            group = file.group
            let location = file.missingOn.count == 1 ? file.missingOn[0] : file.missingOn.count.counted("node")
            lines.append(
                file.missingOn.isEmpty ? "    present  \(file.name)" : "    MISSING  \(file.name) (on \(location))"
            )
        }
        return lines
    }
}
