import Foundation
import Support

/// The status, member list and alarms that the etcd member of one control-plane node reports.
package struct EtcdStatusReport: Hashable, Sendable {
    package struct Member: Hashable, Sendable {
        /// The hexadecimal ID as etcdctl prints it, such as `8e9e05c52164694d`.
        package var id: String
        package var name: String
        package var isLearner: Bool
        /// The hosts of the member's peer URLs. Empty if it has none.
        package var addresses: [String] = []
        /// The client URLs that other machines can reach, such as `https://10.0.0.3:2379`.
        package var clientAddresses: [String] = []
        /// The peer URLs that other machines can reach, such as `https://10.0.0.3:2380`.
        package var peerURLs: [String] = []

        package init(
            id: String,
            name: String,
            isLearner: Bool,
            addresses: [String] = [],
            clientAddresses: [String] = [],
            peerURLs: [String] = []
        ) {
            self.id = id
            self.name = name
            self.isLearner = isLearner
            self.addresses = addresses
            self.clientAddresses = clientAddresses
            self.peerURLs = peerURLs
        }
    }

    /// The ID of the member that answered.
    package var id: String
    package var version: String
    /// The ID of the leader. Empty if the member knows no leader.
    package var leader: String
    package var databaseBytes: Int64
    /// The bytes of the etcd database that are in use. A defragmentation frees the unused bytes.
    package var usedBytes: Int64
    /// The members of the etcd cluster. Empty if the queried member is a learner, which does not serve the member list.
    package var members: [Member]
    package var alarms: [Alarm] = []

    package struct Alarm: Hashable, Sendable {
        package var member: String
        /// The alarm type, such as `NOSPACE`.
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

    /// Parses the last three lines, which are the responses to ``EtcdGatewayClient/statusRequests``. Nil if they are
    /// not valid etcd responses.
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
                name: member.name.flatMap { $0.isEmpty ? nil : $0 } ?? "<not started>",
                isLearner: member.isLearner ?? false,
                addresses: (member.peerURLs ?? []).compactMap { URL(string: $0)?.host(percentEncoded: false) },
                clientAddresses: (member.clientURLs ?? []).compactMap(Self.address),
                peerURLs: (member.peerURLs ?? []).compactMap(Self.address)
            )
        }
        self.alarms = (alarms.alarms ?? []).map { Alarm(member: Self.hexadecimal($0.memberID), name: $0.alarm ?? "") }
    }

    /// Returns the etcd members that are in the member list, but have sent no report.
    package static func membersWithoutReport(among reports: [EtcdStatusReport]) -> [Member] {
        let members = reports.first { !$0.members.isEmpty }?.members ?? []
        return members.filter { member in !reports.contains { $0.id == member.id } }
    }

    /// etcd's JSON encodes 64-bit numbers as decimal strings, and omits zero values.
    private static func hexadecimal(_ text: String?) -> String {
        guard let number = text.flatMap({ UInt64($0) }), number > 0 else { return "" }
        return String(number, radix: 16)
    }

    /// Normalizes a URL. Nil for a loopback or wildcard address, and for a URL without a plain host and a port.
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
