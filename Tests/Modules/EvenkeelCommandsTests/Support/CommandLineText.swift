import Foundation

/// An `evenkeel` command line found in a text.
struct CommandLineText: CustomStringConvertible {
    var place: String
    var text: String

    var description: String { "\(place): \(text)" }

    /// Finds the lines that call `evenkeel`, and joins their continuation lines.
    static func all(in lines: [(place: String, text: String)]) -> [CommandLineText] {
        var found: [CommandLineText] = []
        var isOpen = false
        for (place, line) in lines {
            let text = line.trimmingCharacters(in: .whitespaces)
            let isContinued = text.hasSuffix("\\")
            let part = isContinued ? String(text.dropLast()) : text
            if isOpen {
                found[found.count - 1].text += part
            } else if let start = part.firstMatch(of: /(?:^|[$|] )(evenkeel .*)$/) {
                found.append(CommandLineText(place: place, text: String(start.1)))
                isOpen = true
            }
            isOpen = isOpen && isContinued
        }
        return found
    }

    /// The program and its subcommands, for example `evenkeel plan maintenance`.
    var command: String {
        let paths = Set(HelpTests.entries.map(\.path))
        var path: [String] = []
        for word in words {
            guard paths.contains(path + [word]) else { break }
            path.append(word)
        }
        return path.joined(separator: " ")
    }

    /// The option names of the command. Options after `--` belong to another command and are not included.
    var options: Set<String> {
        let own = words.prefix { $0 != "--" }.filter { $0.hasPrefix("--") }
        return Set(own.map { String($0.prefix { $0 != "=" }) })
    }

    /// The words as a shell splits them, up to the first pipe, redirection or comment.
    var words: [String] {
        var words: [String] = []
        var word: String?
        var quote: Character?
        for character in text {
            if character == quote {
                quote = nil
            } else if quote != nil {
                word?.append(character)
            } else if "'\"".contains(character) {
                quote = character
                word = word ?? ""
            } else if "|><;&".contains(character) || character == "#" && word == nil {
                break
            } else if character == " " {
                words += word.map { [$0] } ?? []
                word = nil
            } else {
                word = (word ?? "") + String(character)
            }
        }
        return words + (word.map { [$0] } ?? [])
    }
}
