/// This program's own.
enum Release {
    static let version = "0.1.0"
}
