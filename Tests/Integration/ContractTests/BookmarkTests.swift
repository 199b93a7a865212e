import Simulation
import Testing

extension Contract {
    /// Bookmarks: how a watch of something quiet keeps up with the cluster.
    struct BookmarkTests {
        /// A real server sends one each minute, and shortly before the end of a watch with a time limit.
        @Test func `a watch that allows bookmarks gets one before it times out`()
            async throws
        {
            try await inNamespace { server, namespace in
                let path = server.path(namespace, "configmaps")
                let start = try await server.send("GET", path).json.revision
                var bookmarks: [FakeAPIJSONValue] = []
                // No one promises a bookmark, and a busy server may leave one out.
                for _ in 0..<5 where bookmarks.isEmpty {
                    async let writes: Void = writeElsewhere(server, namespace)
                    async let unasked = server.events(path, from: start, seconds: 4)
                    bookmarks = try await server.events(path, from: start, "&allowWatchBookmarks=true", seconds: 4)
                        .filter { $0["type"] == "BOOKMARK" }
                    try await writes
                    #expect(try await !unasked.contains { $0["type"] == "BOOKMARK" })
                }
                let bookmark = try #require(bookmarks.last?["object"])
                #expect(bookmark["kind"] == "ConfigMap")
                #expect(bookmark["spec"] == nil && bookmark.name.isEmpty, "nothing but a version")
                #expect((Int(bookmark.revision) ?? 0) > (Int(start) ?? .max))
                // A watch from a bookmark's version brings what comes after, and nothing of before.
                try await server.create(path, ["metadata": ["name": "later"]])
                let later = try await server.events(path, from: bookmark.revision, first: 1)
                #expect(later.map { $0["object"]?.name } == ["later"])
            }
        }

        /// What makes the cluster go on without an event for the watch: a server has nothing to say of a kind that rests.
        private func writeElsewhere(_ server: APIServerUnderTest, _ namespace: String) async throws {
            let path = "/api/v1/namespaces/default/configmaps"
            for _ in 0..<8 {
                try await server.create(path, ["metadata": ["name": .string(namespace)]])
                _ = try await server.send("DELETE", "\(path)/\(namespace)")
                try await ContinuousClock().sleep(for: .milliseconds(200))
            }
        }
    }
}
