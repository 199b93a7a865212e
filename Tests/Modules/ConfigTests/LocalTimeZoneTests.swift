import Foundation
import Testing

@testable import Config

struct LocalTimeZoneTests {
    private static let freeze = "freezes: [{from: 2099-01-01, to: 2099-01-02, reason: audit}]"

    private func load(_ text: String, in zone: String) throws -> Settings {
        let local = LocalTimeZone(try #require(TimeZone(identifier: zone)))
        return try Settings.load(file: "s.yaml", text: text, localZone: local)
    }

    @Test(arguments: [
        "windows: ['Sat 01:00-05:00']", "windows: ['Sat 00:00-24:00']", freeze,
        "windows: ['daily 00:00-24:00']\n\(freeze)", "maintenance: [{playbook: p, windows: ['daily 01:00-05:00']}]",
        "maintenance: [{playbook: p, windows: ['daily 00:00-24:00'], skip: [2099-01-01]}]",
    ])
    func `a time without a zone is read only where the local zone is UTC all year`(text: String) throws {
        _ = try load(text, in: "UTC")
        for zone in ["Asia/Seoul", "Europe/London"] {
            let error = #expect(throws: YAMLValidationError.self) { try load(text, in: zone) }
            #expect(error?.description.lowercased().contains("zone") == true)
        }
    }

    @Test func `a window that is always open needs no zone`() throws {
        #expect(try load("windows: ['daily 00:00-24:00']", in: "Asia/Seoul").windows.count == 1)
    }

    @Test func `a freeze takes the zone of the windows only if they have one zone`() throws {
        let one = try load("windows: ['Sat 01:00-05:00 Asia/Tokyo']\n\(Self.freeze)", in: "Asia/Seoul")
        #expect(one.freezes.map(\.zone) == ["Asia/Tokyo"])
        #expect(throws: YAMLValidationError.self) {
            try load("windows: ['Sat 01:00-05:00 Asia/Tokyo', 'Sun 01:00-05:00 UTC']\n\(Self.freeze)", in: "UTC")
        }
    }

    @Test func `a stored window without a zone keeps UTC`() {
        #expect(MaintenanceWindowSettings("Sat 01:00-05:00")?.zone == "UTC")
    }
}
