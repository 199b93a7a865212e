/// Quotes words for a POSIX shell: in scripts, and in commands that users copy from messages.
package enum ShellQuoting {
    /// Returns the word unchanged if it is safe in a shell, and in single quotes otherwise.
    package static func quoted(_ word: String) -> String {
        let plain = word.unicodeScalars.allSatisfy { scalar in
            ("a"..."z").contains(scalar) || ("A"..."Z").contains(scalar) || ("0"..."9").contains(scalar)
                || "-_./:=,%@+".unicodeScalars.contains(scalar)
        }
        return plain && !word.isEmpty ? word : singleQuoted(word)
    }

    /// Splits by Unicode scalar, because an apostrophe and a combining mark are one `Character`.
    package static func singleQuoted(_ word: String) -> String {
        let parts = word.unicodeScalars.split(separator: "'", omittingEmptySubsequences: false)
        return "'" + parts.map { String($0) }.joined(separator: #"'\''"#) + "'"
    }
}
