// Tests reboots of a machine whose boot ID is a file.
import ClusterModel
import Config
import NodeAPI
import Rollout
import SSH
import TestClocks
import TestServers
import Testing

@testable import NodeAccess

@Suite struct RebootTests {
    /// A step with a reboot, and its expected result. The initial boot ID is `old`.
    struct RebootScenario: Sendable, CustomTestStringConvertible {
        let testDescription: String
        /// Changes the default node or step.
        var given: @Sendable (SSHTestNode, inout PlaybookStep) throws -> Void = { _, _ in }
        /// The boot ID that an earlier process recorded before its reboot.
        var rebootedFrom: String?
        /// False if the run is stopping, or the node was skipped.
        var mayRetry = true
        /// The actions on the machine during a wait, indexed by the number of the wait.
        var during: [Int: @Sendable (SSHTestNode) throws -> Void] = [:]
        /// The expected order of the scripts, the recorded boot ID, and the reboot command.
        var trace: String
        /// The expected waits, in seconds. The reboot timeout is 61 seconds.
        var waits: [Int] = []
        var report = PlaybookStepResult(name: "s", outcome: .done)
    }

    private static let boot: @Sendable (SSHTestNode) throws -> Void = { try $0.write("new", to: "boot") }
    private static let letIn: @Sendable (SSHTestNode) throws -> Void = { try $0.write($0.text("keys"), to: "user.pub") }
    private static let forbidden =
        "echo 'Call to Reboot failed: Operation denied due to active block inhibitor' >&2; exit 1"

    private static let obeys = "echo told >>~/trace; echo new >~/boot"
    private static let lockOfApt = "apt   0 root 9 apt-get shutdown Packages are installed block\n"

    /// Uses the default reboot command, with a fake `systemctl` and a fake `systemd-inhibit`.
    private static func systemd(_ node: SSHTestNode, says answer: String = obeys, locks: String = "") throws {
        try node.install(answer, as: "systemctl")
        try node.write(locks, to: "locks")
        try node.install("cat ~/locks", as: "systemd-inhibit")
        try node.install("echo forced >>~/trace", as: "reboot")
        node.options.rebootCommand = "PATH='\(node.path("bin"))':$PATH\n\(SSHNodeShell.Options.defaultRebootScript)"
    }

    private static func failed(_ failure: String, _ output: String = "") -> PlaybookStepResult {
        PlaybookStepResult(name: "s", outcome: .failed, output: output, failure: "\(failure)")
    }

    private static let refused = failed(
        "reboot blocked by an inhibitor lock on the machine",
        "apt 0 root 9 apt-get shutdown Packages are installed block\n"
    )

    private static let scenarios: [RebootScenario] = [
        RebootScenario(
            testDescription: "it is announced, told, and verified with its new boot id",
            trace: "run old told verify"
        ),
        RebootScenario(
            testDescription: "the machine is asked every three seconds until its boot id is another",
            given: { node, _ in node.options.rebootCommand = "true" },
            during: [3: boot],
            trace: "run old verify",
            waits: [3, 3, 3]
        ),
        RebootScenario(
            testDescription: "a machine that keeps its boot id has not come back in time",
            given: { node, _ in node.options.rebootCommand = "true" },
            trace: "run old",
            waits: Array(repeating: 3, count: 20) + [1],
            report: failed("the machine did not come back within 1m1s")
        ),
        RebootScenario(
            testDescription: "broken connections and refused logins are part of it",
            given: { node, _ in node.options.rebootCommand = "rm ~/boot; mv ~/user.pub ~/keys\n\(cutConnection)" },
            during: [2: letIn, 4: boot],
            trace: "run old verify",
            waits: [3, 3, 3, 3]
        ),
        RebootScenario(
            testDescription: "a machine that rebooted while nobody looked is only verified",
            given: { _, step in step.check = "true" },
            rebootedFrom: "older",
            trace: "verify"
        ),
        RebootScenario(
            testDescription: "a machine that is down when a run resumes is waited for",
            given: { node, _ in
                try node.write(node.text("user.pub"), to: "keys")
                try node.write("", to: "user.pub")
            },
            rebootedFrom: "older",
            during: [2: letIn],
            trace: "verify",
            waits: [3, 3]
        ),
        RebootScenario(
            testDescription: "one that was announced and never happened is done, and the script not run again",
            given: { _, step in step.check = "true" },
            rebootedFrom: "old",
            trace: "old told verify"
        ),
        RebootScenario(
            testDescription: "a step that is already done reboots nothing",
            given: { _, step in step.check = "true" },
            trace: "",
            report: PlaybookStepResult(name: "s", outcome: .alreadyDone)
        ),
        RebootScenario(
            testDescription: "a boot id from before means nothing to a step without a reboot",
            given: { _, step in step.reboot = false },
            rebootedFrom: "old",
            trace: "run verify"
        ),
        RebootScenario(
            testDescription: "a failed verify is tried again without another reboot",
            given: { _, step in (step.verify, step.retries) = ("echo verify >>~/trace; test $(wc -l <~/trace) = 5", 3)
            },
            trace: "run old told verify verify",
            waits: [2],
            report: PlaybookStepResult(name: "s", outcome: .done, attempts: 2)
        ),
        RebootScenario(
            testDescription: "a reboot command that fails is not waited for",
            given: { node, _ in node.options.rebootCommand = "echo a password is required >&2; exit 1" },
            trace: "run old",
            report: failed("the reboot command failed with exit status 1", "a password is required\n")
        ),
        RebootScenario(
            testDescription: "it waits until the package manager on the machine has ended",
            given: { node, _ in try systemd(node, says: forbidden) },
            during: [2: { try $0.install(obeys, as: "systemctl") }],
            trace: "run old told verify",
            waits: [10, 10]
        ),
        RebootScenario(
            testDescription: "whoever forbids it to the end is named, and it is not forced",
            given: { node, _ in try systemd(node, locks: lockOfApt) },
            trace: "run old",
            waits: Array(repeating: 10, count: 6) + [1],
            report: refused
        ),
        RebootScenario(
            testDescription: "a run that does not want the node any more waits for nobody who forbids it",
            given: { node, _ in try systemd(node, locks: lockOfApt) },
            mayRetry: false,
            trace: "run old",
            report: refused
        ),
        RebootScenario(
            testDescription: "a machine whose systemd does not answer is told by the command reboot",
            given: { node, _ in try systemd(node, says: "echo 'Failed to connect to bus' >&2; exit 1") },
            during: [1: boot],
            trace: "run old forced verify",
            waits: [3]
        ),
        RebootScenario(
            testDescription: "a machine without a boot id is not rebooted",
            given: { node, _ in node.options.bootIDFile = "/no/boot" },
            trace: "run",
            report: failed("cannot reboot because no boot ID was found in /no/boot")
        ),
    ]

    private static let step = PlaybookStep(
        name: "s",
        run: "echo run >>~/trace",
        verify: "echo verify >>~/trace",
        reboot: true
    )

    @Test(arguments: scenarios) func `each reboot scenario has its expected trace, waits and report`(
        scenario: RebootScenario
    ) async throws {
        try await SSHTestNode.run { node in
            var step = Self.step
            try node.write("", to: "trace")
            try scenario.given(node, &step)
            let time = AutoAdvancingClock { try scenario.during[$0]?(node) }
            let pass = PlaybookStepPermissionCallbacks(
                willReboot: { try node.write(node.text("trace") + "\($0)\n", to: "trace") },
                mayRetry: { scenario.mayRetry }
            )
            let report = try await node.perform(
                step,
                time: time,
                rebootTimeout: .seconds(61),
                rebootedFrom: scenario.rebootedFrom,
                stepGuard: pass
            )
            #expect(report == scenario.report)
            #expect(try node.text("trace").split(separator: "\n") == scenario.trace.split(separator: " "))
            #expect(time.waits == scenario.waits.map { .seconds($0) })
        }
    }

    /// The cluster shows another boot ID after 0.2 s, while the machine needs `waitsUntilBoot` waits.
    @Test(arguments: [(2, 200), (5, 3200)])
    func `the machine is asked once more when the cluster shows another boot ID`(
        waitsUntilBoot: Int,
        milliseconds: Int
    ) async throws {
        try await SSHTestNode.run { node in
            node.options.rebootCommand = "true"
            let time = AutoAdvancingClock { if $0 == waitsUntilBoot { try Self.boot(node) } }
            let pass = PlaybookStepPermissionCallbacks(bootIDInCluster: { time.waits.count < 2 ? "old" : "new" })
            let result = try await node.perform(Self.step, time: time, stepGuard: pass)
            #expect(result.outcome == .done)
            #expect(time.waits.reduce(.zero, +) == .milliseconds(milliseconds))
        }
    }

    @Test func `a reboot that cannot be recorded does not happen, and a changed host key fails at once`()
        async throws
    {
        struct JournalFull: Error {}
        try await SSHTestNode.run { node async throws in
            let pass = PlaybookStepPermissionCallbacks(willReboot: { _ in throw JournalFull() })
            await #expect(throws: JournalFull.self) { try await node.perform(Self.step, stepGuard: pass) }
            #expect(try node.text("boot") == "old\n")
            node.options.hostKeys = .strict(KnownHosts(text: "* \(try node.host.publicKey("stranger"))"))
            let time = AutoAdvancingClock()
            let error = await #expect(throws: SSHError.self) {
                try await node.perform(Self.step, time: time, rebootedFrom: "old")
            }
            #expect(error?.description.contains("HOST KEY CHANGED") == true && time.waits.isEmpty)
        }
    }
}
