import Foundation

/// The largest size of one kind of input. Input is also refused if this process cannot get the memory to read it.
package struct InputSizeLimit: Sendable {
    /// The reason why an input is refused. Its text follows the name of the input.
    package enum ExceededError: Error, Hashable, Sendable, CustomStringConvertible {
        case size(maxBytes: Int)
        case memory(neededBytes: Int)

        package var description: String {
            switch self {
            case .size(let bytes): "exceeds the size limit of \(Self.text(of: bytes)): is this the right file?"
            case .memory(let bytes):
                "needs at least \(bytes >> 20) MiB of memory to parse, more than this process can allocate: check "
                    + "that this is the right file, or raise the memory limit"
            }
        }

        private static func text(of bytes: Int) -> String {
            bytes >= 1 << 30 ? "\(bytes >> 30) GiB" : "\(bytes >> 20) MiB"
        }
    }

    /// The largest size of a file that a program writes, such as a plan or a history.
    static let largeFileBytes = 4 << 30
    /// Up to this need, the memory is not checked.
    private static let smallNeedBytes = 16 << 20

    private let maxBytes: Int
    private let memoryFactor: Int

    /// - Parameter memoryFactor: how many bytes of memory the reader needs for each byte of the input.
    init(maxBytes: Int, memoryFactor: Int) { (self.maxBytes, self.memoryFactor) = (maxBytes, memoryFactor) }

    /// The limit for a file that a program writes.
    package static func largeFile(memoryFactor: Int) -> Self {
        Self(maxBytes: largeFileBytes, memoryFactor: memoryFactor)
    }

    package func check(_ size: Int) throws(ExceededError) {
        if let error = error(for: size) { throw error }
    }

    package func allows(_ size: Int) -> Bool { error(for: size) == nil }

    private func error(for size: Int) -> ExceededError? {
        if size > maxBytes { return .size(maxBytes: maxBytes) }
        let needed = size * memoryFactor
        return needed <= Self.smallNeedBytes || Self.canAllocate(needed) ? nil : .memory(neededBytes: needed)
    }

    /// Swift ends the process if an allocation fails, so ask the kernel first. No page is touched.
    private static func canAllocate(_ bytes: Int) -> Bool {
        let start = mmap(nil, bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0)
        if start == MAP_FAILED { return false }
        munmap(start, bytes)
        return true
    }
}
