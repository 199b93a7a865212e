import Simulation
import Testing

extension Contract {
    /// Tests watch bookmarks, which advance the resource version of a watch that has no events.
    struct BookmarkTests {
        /// A real API server sends a bookmark every minute, and shortly before a watch times out.
        @Test func `a watch that allows bookmarks gets one before it times out`()
            async throws
        {
            try await inNamespace { server, namespace in
                let path = server.path(namespace, "configmaps")
                let start = try await server.send("GET", path).json.revision
                var bookmarks: [FakeAPIJSONValue] = []
                // Retry, because bookmarks are not guaranteed and a busy server may skip one.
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
                // A watch that starts at the bookmark's version returns only later events.
                try await server.create(path, ["metadata": ["name": "later"]])
                let later = try await server.events(path, from: bookmark.revision, first: 1)
                #expect(later.map { $0["object"]?.name } == ["later"])
            }
        }

        /// Writes ConfigMaps in another namespace. This advances the resource version of the kind without an event for
        /// the watch.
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
