import Foundation
import Testing

@testable import Orders

struct StandingOrderIncludeTests {
    @Test func `a standing order cannot include a file of the agent's computer`() async throws {
        try await inFolder { folder in
            try "own() { :; }\n".write(toFile: folder + "/site.sh", atomically: true, encoding: .utf8)
            let json = """
                {"settings": "maintenance: [{playbook: p.yaml}]",
                 "playbooks": {"p.yaml": "{name: p, include: [\(folder)/site.sh], steps: [{name: a, run: own}]}"}}
                """
            let order = try JSONDecoder().decode(RecurringWorkOrder.self, from: Data(json.utf8))
            let error = #expect(throws: WorkOrderRejectedError.self) {
                try order.writePlaybooks(to: folder + "/standing")
            }
            #expect(error?.description.contains("was not found in the playbook's directory") == true)
        }
    }
}
