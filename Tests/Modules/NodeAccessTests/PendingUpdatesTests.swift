import NodeAPI
import Testing

@testable import NodeAccess

extension RebootPlaybookTests {
    @Test func `the checks of a patch count the updates, and tell whether a reboot will follow`() async throws {
        try await PackageScripts.run("os-patch", with: .apt) { machine, site in
            try await machine.command(
                site.make("tool", "1", in: "/old") + site.install("/old") + site.make("tool", "2", in: "/source")
                    + site.publish
            )
            let before = try await machine.preflight().observation
            #expect(before.updates == 1 && before.willReboot == false)
            try await machine.command("touch /run/reboot-required")
            #expect(try await machine.preflight().observation.willReboot == true)
        }
    }
}
