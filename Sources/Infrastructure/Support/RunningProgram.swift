import Foundation

package enum RunningProgram {
    /// The path of this process's executable.
    package static var path: String { Bundle.main.executablePath ?? CommandLine.arguments[0] }
}
