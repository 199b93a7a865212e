import Config
import Foundation
import Testing

@Suite struct PlaybookTests {
    private static let full = """
        name: os-patch_1.2
        description: the lot
        rebootTimeout: 1h30m
        nodes:
          - worker-1
          - worker-2
        inputs:
          PACKAGE_DIR: {description: folder, default: /var/tmp}
          TOKEN: {required: true, secret: true}
          MODE:
        stages:
          - roles: [firstControlPlane]
            steps:
              - name: apply
                check: test -e /done
                run: |
                  line one
                  line two
                verify: "true"
                timeout: 10m
                retries: 2
          - roles: [firstControlPlane, controlPlane, worker]
            steps:
              - {name: restart, reboot: true, become: false}
        """

    private func load(_ text: String) throws -> Playbook { try Playbook.load(file: "p.yaml", text: text) }

    @Test func `every key is read and survives a JSON round trip`() throws {
        let playbook = try load(Self.full)
        #expect(playbook.name == "os-patch_1.2" && playbook.description == "the lot")
        #expect(playbook.rebootTimeout == .seconds(5400) && playbook.nodes?.map(\.name) == ["worker-1", "worker-2"])
        let folder = PlaybookInput(name: "PACKAGE_DIR", description: "folder", default: "/var/tmp")
        #expect(playbook.inputs == [.init(name: "MODE"), folder, .init(name: "TOKEN", required: true, secret: true)])
        #expect(playbook.secretInputs == ["TOKEN"])
        let apply = PlaybookStep(
            name: "apply",
            check: "test -e /done",
            run: "line one\nline two\n",
            verify: "true",
            timeout: .seconds(600),
            retries: 2
        )
        #expect(playbook.stages.first?.steps == [apply])
        #expect(apply.scripts.map(\.kind) == [.check, .run, .verify])
        #expect(apply.scripts.map(\.text) == ["test -e /done", "line one\nline two\n", "true"])
        #expect(try JSONDecoder().decode(Playbook.self, from: JSONEncoder().encode(playbook)) == playbook)
    }

    @Test func `a role gets the steps of all its stages in order`() throws {
        let playbook = try load(Self.full)
        #expect(playbook.steps(for: .firstControlPlane).map(\.name) == ["apply", "restart"])
        #expect(playbook.steps(for: .controlPlane).map(\.name) == ["restart"])
        #expect(playbook.steps(for: .worker) == [PlaybookStep(name: "restart", reboot: true, become: false)])
    }

    @Test func `omitted keys have their defaults`() throws {
        let playbook = try load("name: a\nsteps: [{name: s, run: x}]")
        let step = PlaybookStep(name: "s", run: "x")
        #expect(playbook == Playbook(name: "a", stages: [RoleSpecificPlaybookSteps(steps: [step])], file: "p.yaml"))
        #expect(step.timeout == .seconds(300) && step.retries == 0 && step.become && !step.reboot)
        for role in PlaybookNodeRole.ofNodes { #expect(playbook.steps(for: role) == [step]) }
    }

    @Test func `an anchor shares steps between stages`() throws {
        let text = """
            name: a
            stages:
              - roles: [worker]
                steps: &common [{name: s, run: x}]
              - roles: [controlPlane]
                steps: *common
            """
        #expect(try load(text).steps(for: .controlPlane) == [PlaybookStep(name: "s", run: "x")])
    }

    @Test func `a playbook reports unknown node names`() throws {
        let (any, some) = try (load("name: a\nsteps: [{name: s, run: x}]"), load(Self.full))
        #expect(any.unknownNodes(in: [String]()).isEmpty)
        let unknown = some.unknownNodes(in: ["worker-1", "worker2", "cp-1"]).map(\.description)
        #expect(unknown == ["p.yaml:6:5: nodes[1]: the cluster has no node `worker-2` (did you mean `worker2`?)"])
    }
}
