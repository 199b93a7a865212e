import ClusterModel

extension NameAnonymizer {
    /// Anonymizes the name of an image. The registry's port and a loopback host stay, because they show which Service
    /// of the cluster serves the image.
    func image(_ text: String) -> String {
        guard let registry = ContainerImage(text).host else { return name(text) }
        let portStart = registry.hasSuffix("]") ? nil : registry.lastIndex(of: ":")
        let host = String(registry[..<(portStart ?? registry.endIndex)])
        let isLoopback = ["localhost", "127.0.0.1", "[::1]"].contains(host)
        let (port, path) = (registry.dropFirst(host.count), text.dropFirst(registry.count))
        return "\(isLoopback ? host : name(host))\(port)\(name(String(path)))"
    }
}
