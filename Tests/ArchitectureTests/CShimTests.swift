import TestSupport
import Testing

struct CShimTests {
    /// A shim that only has a constructor or overrides a symbol is imported nowhere, so no build fails without it.
    @Test func `the shims that no file imports are linked`() throws {
        let manifest = try Project.text(of: "Package.swift")
        for shim in ["CLibCryptoInit", "COldGlibc"] { #expect(manifest.ranges(of: "\"\(shim)\"").count > 1, "\(shim)") }
    }
}
