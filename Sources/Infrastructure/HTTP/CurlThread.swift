import CLibCurl
import Foundation
import Synchronization
import SystemPackage

/// The thread on which libcurl carries out all exchanges of the process.
final class CurlThread: Sendable {
    enum Command: Sendable {
        case start(HTTPTransfer)
        /// The task has room for more bytes again.
        case resume(HTTPTransfer)
        /// Nobody waits for it any more, whether or not it has ended.
        case remove(HTTPTransfer)
    }

    static let shared = CurlThread()

    private let commands = Mutex<[Command]>([])
    /// A byte in this pipe wakes the thread.
    private let wakeUpPipe: (hear: FileDescriptor, ring: FileDescriptor)

    private init() {
        do {
            let (readEnd, writeEnd) = try FileDescriptor.pipe()
            wakeUpPipe = (readEnd, writeEnd)
        } catch {
            preconditionFailure("no pipe to wake a thread by: \(error)")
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

    /// Everything that was ordered since the last time.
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

/// What never leaves the thread.
private final class CurlEventLoop {
    private let thread: CurlThread
    private let multi = curl_multi_init()
    private var running: [ObjectIdentifier: CurlHandle] = [:]
    /// Of the ways that take only so many at once.
    private var queues: [HTTPOptions: (inside: Int, waiting: [HTTPTransfer])] = [:]

    /// Of connections that nobody uses, so many are kept.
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
            // libcurl's own timers end the wait as well.
            curl_multi_poll(multi, &wakeUp, 1, 60_000, nil)
            if wakeUp.revents != 0 { thread.drainWakeUpPipe() }
        }
    }

    /// A write to a closed connection is an error and no signal.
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

    /// Tells the tasks whose exchanges have ended.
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
