/// The version of this program.
enum ProgramVersion {
    static let version = "0.1.0"
}
