/// The reason why a snapshot cannot be read.
package enum SnapshotError: Error, Hashable, Sendable {
    case missing(file: String)
    case emptyFolder(String)
    case empty(file: String)
    case unreadable(file: String, why: String)
    /// The file is malformed. `why` includes the position of the error.
    case malformed(file: String, why: String)
    case tooLarge(file: String, why: String)
    case notObjects(file: String)
    case format(UnsupportedFormat, file: String)
    case missingKind(kind: String, file: String)
    /// The files contain objects from several clusters. A plan from these files would move pods to nodes of another
    /// cluster.
    case severalClusters(file: String)
    /// The file contains an error response of the API server instead of objects.
    case errorResponse(String, file: String)

    /// The format of a file that cannot be read as a snapshot. Either the format contains no Kubernetes objects, or its
    /// compression is not supported.
    package enum UnsupportedFormat: Hashable, Sendable {
        case zstandard
        case zip
        case table
        /// The output of `kubectl describe`.
        case describeOutput
        /// An HTML page.
        case webPage
    }

    /// True if the error means that the file is not a snapshot at all. When Evenkeel reads a whole folder, it skips
    /// such a file.
    var isNotSnapshot: Bool {
        switch self {
        case .notObjects, .format, .empty, .errorResponse: true
        case .missing, .emptyFolder, .unreadable, .malformed, .tooLarge, .missingKind, .severalClusters: false
        }
    }
}

extension SnapshotError: CustomStringConvertible {
    private static let command =
        "kubectl get nodes,pods,pdb,deploy,rs,sts,ds,rc,jobs,svc,pvc,pv,sc,csinodes,controllerrevisions,ns,lease -A -o json"

    package var description: String {
        switch self {
        case .missing(let file): "snapshot \(file) not found; create it with `\(Self.command)`"
        case .emptyFolder(let folder):
            "no *.json or *.yaml files found in \(folder) or its subdirectories; specify a directory that contains a snapshot"
        case .empty(let file): "\(file) is empty: create a snapshot with `\(Self.command)`"
        case .unreadable(let file, let why): "cannot read \(file): \(why)"
        case .malformed(let file, let why): "\(file): \(why); recreate the snapshot with `\(Self.command)`"
        case .tooLarge(let file, let why): "\(file): \(why)"
        case .notObjects(let file): "\(file) contains no Kubernetes objects: create a snapshot with `\(Self.command)`"
        case .format(let format, let file): "\(file): \(format.explanation)"
        case .errorResponse(let message, let file):
            "\(file) is an API server error response, not a snapshot: \(message.isEmpty ? "no details given" : message)"
        case .severalClusters(let file):
            "\(file) contains objects from multiple clusters (kube-system has several UIDs): pass only one cluster's files"
        case .missingKind(let kind, let file):
            "\(file) contains no \(kind.lowercased())s: create a snapshot with `\(Self.command)`"
        }
    }
}

extension SnapshotError.UnsupportedFormat {
    fileprivate var explanation: String {
        switch self {
        case .zstandard:
            """
            zstd compression is not supported; decompress the file first, or run `zstd -dc FILE | evenkeel … \
            --snapshot -`
            """
        case .zip:
            """
            the zip archive is password-protected or in an unsupported format; extract it and pass the directory \
            instead
            """
        case .table: "expected JSON or YAML, found kubectl table output: use `-o json`"
        case .describeOutput: "expected JSON or YAML, found `kubectl describe` output: use `kubectl get … -o json`"
        case .webPage: "expected JSON or YAML, found an HTML page (possibly a login page): download the file again"
        }
    }
}
