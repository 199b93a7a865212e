import ClusterModel
import PlanModel

/// Refuses the version of a package, such as `1.36.2-1.1`, as the target of an upgrade. No kubelet would report it.
enum PackageVersionCheck {
    static func check(_ request: PlanRequest, on cluster: Cluster) throws {
        // Some distributions number their builds in the same form.
        if cluster.nodes.contains(where: { $0.kubeletVersion.map(hasPackageRevision) == true }) { return }
        let named =
            [request.installedVersion].compactMap(\.self).map { ("--to", $0) }
            + request.intermediateVersions.map { ("--through", $0) }
        guard let (option, version) = named.first(where: { hasPackageRevision($0.1) }) else { return }
        let typed = version.description.dropFirst()
        let plain = typed.dropLast(version.suffix.count)
        throw CommandError(
            "\(option) \(typed) is a package version; use the Kubernetes version (\(plain)) instead",
            code: .usage
        )
    }

    private static func hasPackageRevision(_ version: Version) -> Bool {
        version.suffix.hasPrefix("-") && version.suffix.dropFirst().allSatisfy { $0.isNumber || $0 == "." || $0 == "*" }
    }
}
