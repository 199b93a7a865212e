import ClusterModel
import Testing

struct ShellQuotingTests {
    @Test(arguments: [("w-1", "w-1"), ("", "''"), ("it's", #"'it'\''s'"#), ("a'\u{301}b", "'a'\\''\u{301}b'")])
    func `every apostrophe is escaped, also before a combining mark`(word: String, quoted: String) {
        #expect(Array(ShellQuoting.quoted(word).utf8) == Array(quoted.utf8))
    }
}
