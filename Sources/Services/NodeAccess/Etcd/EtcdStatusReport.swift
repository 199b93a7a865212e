import Foundation
import Support

/// What the etcd member of one control-plane node says of itself and of the others.
package struct EtcdStatusReport: Hashable, Sendable {
    package struct Member: Hashable, Sendable {
        /// As `8e9e05c52164694d`, the way etcdctl writes it.
        package var id: String
        package var name: String
        package var isLearner: Bool
        /// Where the others reach it; empty where it is told by no URL.
        package var addresses: [String] = []
        /// Where clients on other machines reach it, as `https://10.0.0.3:2379`.
        package var clientAddresses: [String] = []

        package init(
            id: String,
            name: String,
            isLearner: Bool,
            addresses: [String] = [],
            clientAddresses: [String] = []
        ) {
            self.id = id
            self.name = name
            self.isLearner = isLearner
            self.addresses = addresses
            self.clientAddresses = clientAddresses
        }
    }

    /// The member that answered.
    package var id: String
    package var version: String
    /// Empty where it knows none.
    package var leader: String
    package var databaseBytes: Int64
    /// How much of the database is data; the rest is holes that a defragmentation gives back.
    package var usedBytes: Int64
    /// Empty where a learner answered.
    package var members: [Member]
    package var alarms: [Alarm] = []

    package struct Alarm: Hashable, Sendable {
        package var member: String
        /// As `NOSPACE`.
        package var name: String

        package init(member: String, name: String) {
            self.member = member
            self.name = name
        }
    }

    package init(
        id: String,
        version: String,
        leader: String,
        databaseBytes: Int64,
        usedBytes: Int64,
        members: [Member],
        alarms: [Alarm]
    ) {
        (self.id, self.version, self.leader) = (id, version, leader)
        (self.databaseBytes, self.usedBytes) = (databaseBytes, usedBytes)
        (self.members, self.alarms) = (members, alarms)
    }

    /// Reads the three lines of ``EtcdDoor/look``, which come last; nil where they are not etcd's.
    package init?(_ text: String) {
        let lines = text.split(separator: "\n").suffix(3).map { Data($0.utf8) }
        let decoder = JSONDecoder()
        guard lines.count == 3, let status = tryOrLog({ try decoder.decode(StatusResponse.self, from: lines[0]) }),
            let list = tryOrLog({ try decoder.decode(MemberList.self, from: lines[1]) }),
            let alarms = tryOrLog({ try decoder.decode(AlarmList.self, from: lines[2]) })
        else { return nil }
        id = Self.hexadecimal(status.header.member_id)
        version = status.version ?? ""
        leader = Self.hexadecimal(status.leader)
        databaseBytes = status.dbSize.flatMap { Int64($0) } ?? 0
        usedBytes = status.dbSizeInUse.flatMap { Int64($0) } ?? 0
        members = (list.members ?? []).map { member in
            Member(
                id: Self.hexadecimal(member.ID),
                name: member.name.flatMap { $0.isEmpty ? nil : $0 } ?? "a member that has not started",
                isLearner: member.isLearner ?? false,
                addresses: (member.peerURLs ?? []).compactMap { URL(string: $0)?.host(percentEncoded: false) },
                clientAddresses: (member.clientURLs ?? []).compactMap(Self.address)
            )
        }
        self.alarms = (alarms.alarms ?? []).map { Alarm(member: Self.hexadecimal($0.memberID), name: $0.alarm ?? "") }
    }

    /// etcd's JSON has its 64-bit numbers as decimal text, and leaves out what is zero.
    private static func hexadecimal(_ text: String?) -> String {
        guard let number = text.flatMap({ UInt64($0) }), number > 0 else { return "" }
        return String(number, radix: 16)
    }

    /// Nil of a URL that means the machine itself, or that is no plain address of a server.
    private static func address(_ text: String) -> String? {
        guard let url = URL(string: text), let scheme = url.scheme, let host = url.host(), let port = url.port,
            !["127.0.0.1", "0.0.0.0", "localhost", "::1", "::"].contains(host),
            host.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || ".:-".contains($0)) })
        else { return nil }
        return "\(scheme)://\(host.contains(":") ? "[\(host)]" : host):\(port)"
    }

    private struct StatusResponse: Decodable {
        struct Header: Decodable { var member_id: String? }
        var header: Header
        var version: String?
        var dbSize: String?
        var dbSizeInUse: String?
        var leader: String?
    }

    private struct MemberList: Decodable {
        struct Member: Decodable {
            var ID: String?
            var name: String?
            var isLearner: Bool?
            var peerURLs: [String]?
            var clientURLs: [String]?
        }
        var members: [Member]?
    }

    private struct AlarmList: Decodable {
        struct Alarm: Decodable {
            var memberID: String?
            var alarm: String?
        }
        var alarms: [Alarm]?
    }
}
