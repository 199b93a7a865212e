package import Foundation

/// Upgrades a stored JSON object where it is read, so that its type knows today's format only.
package enum VersionedJSON {
    package typealias Object = [String: Any]

    /// - Parameter upgrade: called if the key `version` is missing or lower. It must accept each earlier format.
    package static func upgraded(
        _ data: Data,
        to version: Int,
        by upgrade: (inout Object) throws -> Void
    ) throws -> Data {
        guard var object = try JSONSerialization.jsonObject(with: data) as? Object,
            object["version"] as? Int ?? 0 < version
        else { return data }
        try upgrade(&object)
        object["version"] = version
        return try JSONSerialization.data(withJSONObject: object)
    }
}

extension VersionedJSON.Object {
    package mutating func addMissing(_ defaults: VersionedJSON.Object) { merge(defaults) { stored, _ in stored } }

    /// Changes the object under `key`, or each object of the list there.
    package mutating func update(_ key: String, _ change: (inout VersionedJSON.Object) -> Void) {
        func changed(_ original: VersionedJSON.Object) -> VersionedJSON.Object {
            var object = original
            change(&object)
            return object
        }
        if let object = self[key] as? VersionedJSON.Object { self[key] = changed(object) }
        if let list = self[key] as? [VersionedJSON.Object] { self[key] = list.map(changed) }
    }
}
