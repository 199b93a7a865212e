import ClusterModel
import Config
import Execution
import Foundation
import Orders
import PlanModel
import Testing

struct SignedDefaultsTests {
    @Test(
        arguments: [
            ("", nil, .count(1)), (#","defaults":{"maxOut":"10%"}"#, nil, .percent(10)), ("", .count(3), .count(3)),
            (#","maxOut":"2""#, .count(3), .count(2)),
        ] as [(String, CountOrPercent?, CountOrPercent)]
    )
    func `an order keeps the default limit that it was signed with`(
        keys: String,
        site: CountOrPercent?,
        limit: CountOrPercent
    ) throws {
        let playbook = String(
            decoding: try JSONEncoder().encode(PlaybookStoredInPlan(file: "p", text: "")),
            as: UTF8.self
        )
        let text = #"{"playbook":\#(playbook),"through":[],"waivers":[],"waitSeconds":0\#(keys)}"#
        var settings = PolicySettings()
        settings.maxOut = site
        #expect(
            try JSONDecoder().decode(StagedWork.self, from: Data(text.utf8)).policy(from: settings, file: "f").maxOut
                == limit
        )
    }

    @Test func `without an order, the default limit is a tenth of the nodes`() throws {
        let policy = try MaintenancePolicy(PolicySettings(), file: "f")
        #expect([3, 19, 20, 300].map(policy.nodesOut) == [1, 1, 2, 30])
    }
}
