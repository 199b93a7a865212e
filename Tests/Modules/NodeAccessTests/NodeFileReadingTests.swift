import Foundation
import Testing

@testable import NodeAccess

/// Tests reading a file on a node, with sudo if needed.
struct NodeFileReadingTests {
    @Test func `the first existing file is read exactly, or the error lists all paths`() async throws {
        try await SSHTestNode.run { node in
            let (shell, text) = (node.shell(), "first\n\n  $(touch ~/pasted) ' \" ü\n")
            try node.write(text, to: "it's $HOME")
            try node.write("", to: "empty")
            let paths = ["none", "it's $HOME", "boot"].map(node.path)
            let found = try await shell.text(ofFirst: paths, on: node.target)
            #expect(found.path == paths[1] && found.text == text && !node.exists("pasted"))
            #expect(try await shell.text(ofFirst: [node.path("empty")], on: node.target).text.isEmpty)
            await #expect(throws: NodeFileReadError.missing("node-1", paths: ["/no/a", "/no/b"])) {
                try await shell.text(ofFirst: ["/no/a", "/no/b"], on: node.target)
            }
        }
    }

    @Test func `sudo is used only if the user cannot read a file, and its error omits the password`()
        async throws
    {
        try await SSHTestNode.run { node in
            func read(_ path: String) async throws -> String {
                do { return try await node.shell().text(ofFirst: [path], on: node.target).text } catch let error
                    as NodeFileReadError
                {
                    return error.description
                }
            }
            try node.useSudo(wanting: "hunter2", given: "hunter2")
            #expect(try await read(node.path("boot")) == "old\n")
            #expect(!node.exists("calls"))
            #expect(try await read("/no") == NodeFileReadError.missing("node-1", paths: ["/no"]).description)
            #expect(node.exists("calls"))
            for (password, words) in [(nil, "a password is required"), ("wolves", "1 incorrect password attempt")] {
                node.options.sudoPassword = password
                let line = try await read("/no")
                #expect(line.contains("cannot become root (sudo: \(words))") && !line.contains("wolves"), "\(line)")
            }
            node.options.usesSudo = false
            #expect(
                try await read(node.path("bin")).contains(
                    "is not readable by user \(NSUserName()), and sudo is disabled (ssh.become is `none`)"
                )
            )
        }
    }
}
