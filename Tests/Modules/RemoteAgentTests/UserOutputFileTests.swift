import Foundation
import Support
import Testing

struct UserOutputFileTests {
    @Test func `writing to a symlink replaces its target and keeps the link`() async throws {
        try await inFolder { folder in
            let (file, link) = ("\(folder)/file", "\(folder)/link")
            try UserSpecifiedOutputFile(file).write(Data("old".utf8))
            try FileManager.default.createSymbolicLink(atPath: link, withDestinationPath: "file")
            try UserSpecifiedOutputFile(link).write(Data("new".utf8))
            #expect(FileManager.default.contents(atPath: file) == Data("new".utf8))
            #expect(try FileManager.default.destinationOfSymbolicLink(atPath: link) == "file")
        }
    }

    @Test func `a device is written to and never replaced`() throws {
        #expect(UserSpecifiedOutputFile("/dev/null").resolvedPath == nil)
        try UserSpecifiedOutputFile("/dev/null").write(Data("gone".utf8))
    }
}
