/// Why a snapshot cannot be read.
package enum SnapshotError: Error, Hashable, Sendable {
    case missing(file: String)
    case emptyFolder(String)
    case empty(file: String)
    case unreadable(file: String, why: String)
    /// `why` says where in the file.
    case malformed(file: String, why: String)
    case notObjects(file: String)
    case format(UnsupportedFormat, file: String)
    case missingKind(kind: String, file: String)
    /// Pods of one would be planned onto nodes of another.
    case severalClusters(file: String)
    /// The API server refused what was asked of it.
    case errorResponse(String, file: String)

    /// What a file is that holds no objects, or is packed in a way that is not read.
    package enum UnsupportedFormat: Hashable, Sendable {
        case zstandard
        case zip
        case table
        /// What `kubectl describe` prints.
        case describeOutput
        /// A web page.
        case webPage
    }

    /// It is none, where others of a folder may be.
    var isNotSnapshot: Bool {
        switch self {
        case .notObjects, .format, .empty, .errorResponse: true
        case .missing, .emptyFolder, .unreadable, .malformed, .missingKind, .severalClusters: false
        }
    }
}

extension SnapshotError: CustomStringConvertible {
    private static let command =
        "kubectl get nodes,pods,pdb,deploy,rs,sts,ds,rc,jobs,svc,pvc,pv,sc,csinodes,controllerrevisions,ns,lease -A -o json"

    package var description: String {
        switch self {
        case .missing(let file): "\(file): there is no such file: write it with `\(Self.command)`"
        case .emptyFolder(let folder):
            "\(folder): no *.json or *.yaml file is in this folder or below it: name one that holds a snapshot"
        case .empty(let file): "\(file): is empty: write it with `\(Self.command)`"
        case .unreadable(let file, let why): "\(file): cannot be read: \(why)"
        case .malformed(let file, let why): "\(file): \(why): write it anew with `\(Self.command)`"
        case .notObjects(let file): "\(file): holds no Kubernetes objects: write it with `\(Self.command)`"
        case .format(let format, let file): "\(file): \(format.explanation)"
        case .errorResponse(let message, let file):
            "\(file): is no snapshot, but what the API server answered: \(message.isEmpty ? "a failure" : message)"
        case .severalClusters(let file):
            "\(file): has objects of more than one cluster, as kube-system has several UIDs: name the files of one"
        case .missingKind(let kind, let file):
            "\(file): no \(kind.lowercased())s are in it: write it with `\(Self.command)`"
        }
    }
}

extension SnapshotError.UnsupportedFormat {
    fileprivate var explanation: String {
        switch self {
        case .zstandard:
            "is compressed with zstd: unpack it first, or pipe it in: `zstd -dc FILE | evenkeel … --snapshot -`"
        case .zip:
            "is a zip archive with a password, or packed in an unsupported format: unpack it, and name the folder"
        case .table: "is a table for people: write it as JSON, with `-o json`"
        case .describeOutput: "is what `kubectl describe` prints for people: use `kubectl get … -o json`"
        case .webPage: "is a web page, perhaps a login: check where the file came from"
        }
    }
}
