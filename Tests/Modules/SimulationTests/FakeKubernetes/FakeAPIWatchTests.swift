import ClusterModel
import Simulation
import Testing

struct FakeAPIWatchTests {
    @Test func `a streaming list ends its initial state with a marked bookmark`() throws {
        var cluster = cluster(node("n1"))
        var watch = try cluster.watch(
            "/api/v1/nodes?watch=1&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true"
        )
        let events = cluster.events(&watch)
        #expect(events.map { $0["type"] } == ["ADDED", "BOOKMARK"])
        #expect(events.last?["object", "metadata", "annotations", "k8s.io/initial-events-end"] == "true")
        #expect(cluster.events(&watch).isEmpty, "nothing twice")
    }

    @Test func `a watch ends if its resourceVersion is older than the history limit`() throws {
        var options = FakeKubernetesOptions()
        options.historyLimit = 5
        var cluster = cluster(node("n1"), options: options)
        let start = cluster.resourceVersion
        for turn in 0..<6 { cluster.cordon("n1", turn % 2 == 0) }
        var old = try cluster.watch("/api/v1/nodes?watch=1&resourceVersion=\(start)")
        #expect(cluster.poll(&old).isEnded)
        var recent = try cluster.watch("/api/v1/nodes?watch=1&resourceVersion=\(start + 1)")
        #expect(cluster.events(&recent).count == 5)
    }

    @Test func `a watch from a future resourceVersion sends no events`() throws {
        var cluster = cluster(node("n1"))
        var watch = try cluster.watch("/api/v1/nodes?watch=1&resourceVersion=999999999")
        cluster.cordon("n1")
        let poll = cluster.poll(&watch)
        #expect(poll.bytes.isEmpty && !poll.isEnded)
    }

    @Test func `bookmarks are sent each minute and before the watch times out without an error`() throws {
        var cluster = cluster(node("n1"))
        let start = cluster.now
        let query = "watch=1&allowWatchBookmarks=true&timeoutSeconds=90&resourceVersion=\(cluster.resourceVersion)"
        var watch = try cluster.watch("/api/v1/nodes?\(query)")
        #expect(watch.nextDue == start + .seconds(60))
        for (second, types) in [(59, []), (60, ["BOOKMARK"]), (89, []), (90, ["BOOKMARK"])]
            as [(Int, [FakeAPIJSONValue])]
        {
            cluster.advance(to: start + .seconds(second))
            let events = cluster.events(&watch)
            #expect(events.compactMap { $0["type"] } == types)
            #expect(events.allSatisfy { $0["object"]?.revision == String(cluster.resourceVersion) })
        }
        #expect(cluster.poll(&watch).isEnded)
    }

    @Test func `a Table request gets rows, in lists and in watches`() throws {
        let accept = [("Accept", "application/json;as=Table;v=v1;g=meta.k8s.io,application/json")]
        var cluster = cluster(node("n1"))
        var watch = try cluster.watch("/api/v1/nodes?watch=1", headers: accept)
        _ = cluster.poll(&watch)
        cluster.cordon("n1")
        let event = try #require(cluster.events(&watch).first)
        #expect(event["type"] == "MODIFIED")
        for table in [event["object"], cluster.send("GET", "/api/v1/nodes", headers: accept).json] {
            #expect(table?["kind"] == "Table")
            let cells = table?["rows"]?.array?.first?["cells"]?.array
            #expect(cells?.prefix(2) == ["n1", "Ready,SchedulingDisabled"])
        }
    }
}
