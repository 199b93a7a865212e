/// This program's own.
enum ProgramVersion {
    static let version = "0.1.0"
}
