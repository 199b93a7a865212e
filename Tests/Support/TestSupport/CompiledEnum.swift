/// An enum of the running program, as the compiler has described it for the Swift runtime.
///
/// Tests reach private and synthesised enums this way, such as `CodingKeys`. The offsets are those of Swift's stable ABI: see
/// `TargetEnumDescriptor` in `include/swift/ABI/Metadata.h`.
package struct CompiledEnum {
    private let descriptor: UnsafeRawPointer

    package init(_ type: Any.Type) {
        descriptor = unsafeBitCast(type, to: UnsafePointer<UnsafeRawPointer>.self)[1]
    }

    /// Nil for other kinds of types, and for generic enums.
    private init?(descriptor: UnsafeRawPointer) {
        guard descriptor.kind == .enum else { return nil }
        self.descriptor = descriptor
    }

    /// All enums of the program and its libraries, except generic ones.
    package static var all: [CompiledEnum] {
        var found: [CompiledEnum] = []
        withUnsafeMutablePointer(to: &found) { found in
            enumerateMetadataSections(
                { sections, found in
                    found.assumingMemoryBound(to: [CompiledEnum].self).pointee += CompiledEnum.enums(in: sections)
                    return true
                },
                found
            )
        }
        return found
    }

    /// `swift5_type_metadata` is the third range of `MetadataSections`, after a header of four words.
    private static func enums(in sections: UnsafeRawPointer) -> [CompiledEnum] {
        let words = sections.assumingMemoryBound(to: Int.self)
        guard let start = UnsafeRawPointer(bitPattern: words[8]) else { return [] }
        return stride(from: 0, to: words[9], by: 4).compactMap { offset in
            (start + offset).relativeTarget.flatMap(CompiledEnum.init(descriptor:))
        }
    }

    /// The name of the module that declares it.
    package var module: String {
        var context = descriptor
        while let parent = (context + 4).relativeTarget { context = parent }
        let name = context + 8 + Int(context.load(fromByteOffset: 8, as: Int32.self))
        return String(cString: name.assumingMemoryBound(to: CChar.self))
    }

    /// The struct in whose body it is declared. Nil if there is none.
    package var enclosingStruct: Any.Type? {
        var context = (descriptor + 4).relativeTarget
        // A private type has an anonymous context around it.
        while let anonymous = context, anonymous.kind == .anonymous { context = (anonymous + 4).relativeTarget }
        return context?.kind == .struct ? context?.describedType : nil
    }

    package var caseCount: Int { payloadCaseCount + Int(descriptor.load(fromByteOffset: 24, as: UInt32.self)) }

    private var payloadCaseCount: Int { Int(descriptor.load(fromByteOffset: 20, as: UInt32.self) & 0xFF_FFFF) }

    /// One value for each case. Empty if a case has associated values.
    package var values: [Any] {
        guard payloadCaseCount == 0 else { return [] }
        // Without associated values, a case is stored as its index.
        func values<Enum>(of type: Enum.Type) -> [Any] {
            (0..<caseCount).map { index in withUnsafeBytes(of: index.littleEndian) { $0.load(as: type) } }
        }
        return _openExistential(descriptor.describedType, do: values)
    }
}

private enum DescriptorKind: UInt32 {
    case anonymous = 2
    case `struct` = 17
    case `enum` = 18
}

extension UnsafeRawPointer {
    /// Nil for other kinds and for generic types, as the mask keeps the bit that marks those.
    fileprivate var kind: DescriptorKind? { DescriptorKind(rawValue: load(as: UInt32.self) & 0x9F) }

    /// Calls the descriptor's metadata accessor.
    fileprivate var describedType: Any.Type {
        let accessor = self + 12 + Int(load(fromByteOffset: 12, as: Int32.self))
        let metadata = unsafeBitCast(accessor, to: (@convention(c) (Int) -> UnsafeRawPointer).self)(0)
        return unsafeBitCast(metadata, to: Any.Type.self)
    }

    /// Follows a 32-bit offset. If its lowest bit is set, it leads to a pointer to the target. Nil for the offset 0.
    fileprivate var relativeTarget: UnsafeRawPointer? {
        let offset = Int(load(as: Int32.self))
        if offset == 0 { return nil }
        let target = self + (offset & ~1)
        return offset & 1 == 0 ? target : target.load(as: UnsafeRawPointer?.self)
    }
}

@_silgen_name("swift_enumerateAllMetadataSections")
private func enumerateMetadataSections(
    _ body: @convention(c) (_ sections: UnsafeRawPointer, _ context: UnsafeMutableRawPointer) -> Bool,
    _ context: UnsafeMutableRawPointer
)
