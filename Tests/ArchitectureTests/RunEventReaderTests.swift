import Testing

/// `RunTimeline` is the one reading of a journal. A new reader would bring its own idea of the run's state.
struct RunEventReaderTests {
    @Test func `outside Rollout, at most five files switch over run events`() throws {
        let readers = try SourceFile.all(in: "Sources").filter { file in
            guard !file.path.hasPrefix("Sources/Core/Rollout/"), file.text.contains("RunEvent") else { return false }
            let extensions = file.text.split(separator: "\nextension RunEvent {").dropFirst()
            return file.text.contains(/switch (entry\.|\$0\.)?event \{/)
                || extensions.contains { $0.split(separator: "\n}")[0].contains("switch self") }
        }
        #expect((1...5).contains(readers.count), "\(readers.map(\.path))")
    }
}
