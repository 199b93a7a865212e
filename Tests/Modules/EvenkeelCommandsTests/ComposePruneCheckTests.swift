import ClusterModel
import Config
import Support
import Testing

@testable import Operations

struct ComposePruneCheckTests {
    @Test(arguments: [
        ("docker system prune -f", 28, true), ("true && sudo docker container prune -f", 28, true),
        ("docker volume prune -af", 28, true), ("docker volume prune -f", 20, true),
        ("docker volume prune -f", 28, false), ("docker image prune -af", 20, false),
        ("docker compose up -d\ndocker system prune -f", 28, false), ("true # docker system prune", 28, false),
    ])
    func `a prune is refused only if the host could not return`(script: String, docker: Int, isRefused: Bool) {
        var host = Node(name: "web-1", allocatable: .zero)
        host.containerRuntime = "docker://\(docker).0.1"
        let stage = RoleSpecificPlaybookSteps(steps: [PlaybookStep(name: "clean", run: script)])
        let result = Result {
            try ComposePruneCheck.check(Playbook(name: "p", stages: [stage]), in: Cluster(nodes: [host]))
        }
        #expect(((try? result.get()) == nil) == isRefused)
    }
}
