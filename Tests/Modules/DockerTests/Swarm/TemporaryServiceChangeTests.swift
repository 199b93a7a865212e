import Testing

@testable import Docker

struct TemporaryServiceChangeTests {
    private static let names = ["pinned", "wk", "web"]

    private func movedAway(_ spec: JSONValue, for host: String) throws -> JSONValue {
        try TemporarySwarmServiceDrainEdits.excluding(spec, host: host, for: "run-1", by: .startFirst, parallelism: 1)
    }

    @Test(arguments: names)
    func `a service is restored after all changes are reverted, in any order`(_ name: String) throws {
        let spec = try RecordedSwarm.service(name).spec
        let both = try movedAway(try movedAway(spec, for: "one"), for: "two")
        for order in [["one", "two"], ["two", "one"]] {
            var reverted = both
            for host in order {
                reverted = try #require(
                    try TemporarySwarmServiceDrainEdits.reverting(
                        reverted,
                        TemporarySwarmServiceDrainEdits.excludeLabelPrefix,
                        host
                    )
                )
            }
            #expect(reverted == spec)
        }
    }

    @Test func `the service's own update configuration is restored`() throws {
        var spec = try RecordedSwarm.service("web").spec
        spec["UpdateConfig"] = .object(["Parallelism": .integer(2), "MaxFailureRatio": .number(0.1)])
        let lent = try movedAway(spec, for: "one")
        #expect(lent["UpdateConfig"]["Order"] == .string("start-first"))
        #expect(
            try TemporarySwarmServiceDrainEdits.reverting(
                lent,
                TemporarySwarmServiceDrainEdits.excludeLabelPrefix,
                "one"
            ) == spec
        )
    }

    @Test func `only changes that are recorded in a label are reverted`() throws {
        let spec = try RecordedSwarm.service("pinned").spec
        #expect(
            try TemporarySwarmServiceDrainEdits.reverting(
                spec,
                TemporarySwarmServiceDrainEdits.excludeLabelPrefix,
                "one"
            ) == nil
        )
        let lent = try movedAway(spec, for: "one")
        #expect(
            try TemporarySwarmServiceDrainEdits.reverting(lent, TemporarySwarmServiceDrainEdits.pinLabelPrefix, "one")
                == nil
        )
        #expect(
            TemporarySwarmServiceDrainEdits.ownersByHost(TemporarySwarmServiceDrainEdits.excludeLabelPrefix, on: lent)
                == ["one": "run-1"]
        )
        #expect(lent["TaskTemplate"]["Placement"]["Constraints"].strings == ["node.labels.zone==a", "node.id!=one"])
    }

    @Test func `a task that is to come back may start nowhere else`() throws {
        let spec = try RecordedSwarm.service("web").spec
        let lent = try TemporarySwarmServiceDrainEdits.pinning(spec, on: "one", for: "run-1")
        #expect(lent["TaskTemplate"]["Placement"]["Constraints"].strings == ["node.id==one"])
        #expect(
            try TemporarySwarmServiceDrainEdits.reverting(lent, TemporarySwarmServiceDrainEdits.pinLabelPrefix, "one")
                == spec
        )
    }

    @Test func `a change for a host that is gone is due to be reverted`() throws {
        let state = try RecordedSwarm.state()
        let web = try RecordedSwarm.service("web")
        let present = try #require(state.nodes.first).id
        var service = web
        service.json["Spec"] = try movedAway(try movedAway(web.spec, for: "gone"), for: present)
        #expect(state.changesToRevert(of: service).map { $0.host } == ["gone"])
        #expect(state.changesToRevert(of: web).isEmpty)
    }

    @Test func `JSON survives a round trip, and a null member is removed`() throws {
        let service = try RecordedSwarm.json("service-before-move")
        let text = try service.data
        #expect(try JSONValue(text) == service)
        var numbers = JSONValue.object(["large": .unsigned(.max), "share": .number(0.1), "flag": .bool(true)])
        let written = try numbers.data
        #expect(try JSONValue(written) == numbers)
        numbers["flag"] = .null
        let less = String(decoding: try numbers.data, as: UTF8.self)
        #expect(less == #"{"large":18446744073709551615,"share":0.1}"#)
    }
}
