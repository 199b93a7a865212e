import Foundation

@testable import Docker

/// Builds hosts and containers as the Docker API reports them.
enum ComposeHostFixtures {
    /// - Parameter containers: see ``container(_:_:needs:status:state:)``.
    static func state(
        _ name: String,
        _ containers: [JSONValue],
        note: ComposeHostMaintenanceState? = nil
    ) throws -> ComposeHostState {
        let info = #"{"ID":"id-\#(name)","NCPU":4,"MemTotal":8000000000,"OSType":"linux","ServerVersion":"20.10.24"}"#
        return ComposeHostState(
            name: name,
            isReachable: true,
            info: try JSONValue(Data(info.utf8)),
            containers: containers.compactMap { ComposeContainer(json: $0) },
            maintenance: note
        )
    }

    /// Returns a container in the format of `GET /containers/json`.
    static func container(
        _ id: String,
        _ service: String,
        needs: String = "",
        status: String = "Up 3 minutes (healthy)",
        state: String = "running",
        labels: String = ""
    ) throws -> JSONValue {
        let text = """
            {"Id":"\(id)","ImageID":"sha256:1","State":"\(state)","Status":"\(status)","Labels":{
            "com.docker.compose.project":"shop","com.docker.compose.service":"\(service)",
            "com.docker.compose.container-number":"1","com.docker.compose.oneoff":"False",
            "com.docker.compose.depends_on":"\(needs)"\(labels)}}
            """
        return try JSONValue(Data(text.utf8))
    }

    /// Returns the maintenance markers of a drained host.
    ///
    /// - Parameter containers: the containers that were running and have been stopped.
    static func note(_ containers: [String], isReturning: Bool = false) -> ComposeHostMaintenanceState {
        let labels = [
            ComposeHostMaintenanceState.ownerLabel: "run-1",
            ComposeHostMaintenanceState.containersLabel: containers.joined(separator: ","),
        ]
        var note = ComposeHostMaintenanceState(labels: labels)
        (note.stopped, note.isReturning) = (Set(containers), isReturning)
        return note
    }
}
