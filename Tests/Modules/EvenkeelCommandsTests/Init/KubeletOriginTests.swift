import Testing

@testable import NodeAccess

/// Runs the script with the real `dpkg-query`. A stand-in for `systemctl` names the unit's program.
struct KubeletOriginTests {
    private static let cases: [(String, String, KubeletInstallMethod?)] = [
        ("ln -s /usr/bin/env kubelet", "kubelet", .systemPackage), ("touch kubelet", "kubelet", .plainFile),
        ("ln -s /usr/bin/env wrapper", "wrapper", nil), ("true", "kubelet", nil),
    ]

    @Test(arguments: cases)
    func `the kubelet is from a package if a package owns the program of its unit`(
        setup: String,
        program: String,
        origin: KubeletInstallMethod?
    ) async throws {
        try await ScratchFolder.with { scratch in
            let path = scratch.path(program)
            let systemctl = "systemctl() { echo 'ExecStart={ path=\(path) ; argv[]=\(path) ; ignore_errors=no }'; }"
            let result = try await scratch.shell("\(setup)\n\(systemctl)\n\(KubeletInstallMethod.script)")
            #expect(KubeletInstallMethod(output: result.output) == origin)
        }
    }
}
