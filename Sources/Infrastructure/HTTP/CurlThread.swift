import CLibCurl
import Foundation
import Synchronization
import SystemPackage

/// Runs all HTTP transfers of the process on one libcurl thread.
final class CurlThread: Sendable {
    enum Command: Sendable {
        case start(HTTPTransfer)
        /// Resumes a paused transfer, because its reader can take more bytes.
        case resume(HTTPTransfer)
        /// Removes a transfer, finished or not, because no task waits for it any more.
        case remove(HTTPTransfer)
    }

    static let shared = CurlThread()

    private let commands = Mutex<[Command]>([])
    /// Writing a byte to this pipe wakes the thread.
    private let wakeUpPipe: (hear: FileDescriptor, ring: FileDescriptor)

    private init() {
        do {
            let (readEnd, writeEnd) = try FileDescriptor.pipe()
            wakeUpPipe = (readEnd, writeEnd)
        } catch {
            preconditionFailure("cannot create a wakeup pipe: \(error)")
        }
        let thread = Thread { CurlEventLoop(self).run() }
        thread.name = "http"
        thread.start()
    }

    func submit(_ command: Command) {
        let isFirst = commands.withLock { commands in
            commands.append(command)
            return commands.count == 1
        }
        if isFirst { _ = try? wakeUpPipe.ring.writeAll([0]) }
    }

    /// Returns and clears all pending commands.
    fileprivate func takeCommands() -> [Command] {
        commands.withLock { commands in
            defer { commands = [] }
            return commands
        }
    }

    fileprivate var wakeUpDescriptor: Int32 { wakeUpPipe.hear.rawValue }

    fileprivate func drainWakeUpPipe() {
        _ = try? withUnsafeTemporaryAllocation(byteCount: 64, alignment: 1) { try wakeUpPipe.hear.read(into: $0) }
    }
}

/// The libcurl event loop. Its state is used only on the libcurl thread.
private final class CurlEventLoop {
    private let thread: CurlThread
    private let multi = curl_multi_init()
    private var running: [ObjectIdentifier: CurlHandle] = [:]
    /// The queues that enforce `HTTPOptions.maxConcurrentRequests`, one for each set of options. `inside` counts the
    /// active transfers.
    private var queues: [HTTPOptions: (inside: Int, waiting: [HTTPTransfer])] = [:]

    /// The maximum number of idle connections to keep.
    private static let maxIdleConnections = 256

    init(_ thread: CurlThread) {
        self.thread = thread
        evenkeel_curl_keep_connections(multi, Self.maxIdleConnections)
    }

    func run() {
        Self.ignoreBrokenPipes()
        while true {
            for command in thread.takeCommands() { execute(command) }
            var count: Int32 = 0
            curl_multi_perform(multi, &count)
            finishCompletedTransfers()
            var wakeUp = curl_waitfd(fd: thread.wakeUpDescriptor, events: Int16(CURL_WAIT_POLLIN), revents: 0)
            // Wait up to 60 seconds for network activity or a wake-up. The call returns earlier if one of libcurl's own
            // timers expires.
            curl_multi_poll(multi, &wakeUp, 1, 60_000, nil)
            if wakeUp.revents != 0 { thread.drainWakeUpPipe() }
        }
    }

    /// Blocks SIGPIPE, so that a write to a closed connection returns an error.
    private static func ignoreBrokenPipes() {
        var signals = sigset_t()
        sigemptyset(&signals)
        sigaddset(&signals, SIGPIPE)
        pthread_sigmask(SIG_BLOCK, &signals, nil)
    }

    private func execute(_ command: CurlThread.Command) {
        switch command {
        case .start(let transfer): admit(transfer)
        case .resume(let transfer): running[ObjectIdentifier(transfer)]?.resume()
        case .remove(let transfer):
            queues[transfer.options]?.waiting.removeAll { $0 === transfer }
            remove(transfer)
        }
    }

    private func admit(_ transfer: HTTPTransfer) {
        if let limit = transfer.options.maxConcurrentRequests {
            var queue = queues[transfer.options] ?? (0, [])
            defer { queues[transfer.options] = queue }
            guard queue.inside < limit else {
                queue.waiting.append(transfer)
                return
            }
            queue.inside += 1
        }
        let handle = CurlHandle(transfer)
        running[ObjectIdentifier(transfer)] = handle
        curl_multi_add_handle(multi, handle.curl)
    }

    private func remove(_ transfer: HTTPTransfer) {
        guard let handle = running.removeValue(forKey: ObjectIdentifier(transfer)) else { return }
        curl_multi_remove_handle(multi, handle.curl)
        guard transfer.options.maxConcurrentRequests != nil, var queue = queues[transfer.options] else { return }
        queue.inside -= 1
        let next = queue.waiting.isEmpty ? nil : queue.waiting.removeFirst()
        queues[transfer.options] = queue.inside == 0 && next == nil ? nil : queue
        if let next { admit(next) }
    }

    /// Passes the result of each finished transfer to the Swift task that waits for it.
    private func finishCompletedTransfers() {
        var remaining: Int32 = 0
        while let message = curl_multi_info_read(multi, &remaining)?.pointee {
            guard message.msg == CURLMSG_DONE, let context = evenkeel_curl_context(message.easy_handle) else {
                continue
            }
            let transfer = Unmanaged<HTTPTransfer>.fromOpaque(context).takeUnretainedValue()
            guard let handle = running[ObjectIdentifier(transfer)] else { continue }
            let end = handle.finish(message.data.result)
            remove(transfer)
            transfer.end(end)
        }
    }
}
