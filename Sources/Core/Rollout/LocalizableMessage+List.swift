package import ClusterModel

extension LocalizableMessage {
    package static func list(_ names: [String], limit: Int = 6) -> LocalizableMessage {
        let first = names.prefix(limit).joined(separator: ", ")
        return names.count > limit ? "\(first) and \(names.count - limit) more" : "\(first)"
    }
}
