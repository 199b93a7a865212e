import Foundation
import Support
import Testing

struct TextFileDecoderTests {
    @Test func `a byte-order mark is no part of the text`() throws {
        #expect(try TextFileDecoder.decode(Data([0xEF, 0xBB, 0xBF, 0x61, 0x0A]), of: "a.yaml") == "a\n")
        #expect(try TextFileDecoder.decode(Data("donn\u{E9}es".utf8), of: "a.yaml") == "donn\u{E9}es")
    }

    @Test func `text of another encoding is refused with its line, and without its content`() {
        let latin = Data("# caf\u{E9}\nrm -r /srv/donn".utf8) + [0xE9] + Data("es\n".utf8)
        let error = #expect(throws: UserError.self) { try TextFileDecoder.decode(latin, of: "a.yaml") }
        #expect(error?.description == "a.yaml:2: invalid UTF-8 (save the file as UTF-8)")
    }
}
