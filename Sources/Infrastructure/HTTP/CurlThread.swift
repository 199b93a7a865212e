import CLibCurl
import Foundation
import Synchronization
import SystemPackage

/// The thread on which libcurl carries out all exchanges of the process.
final class CurlThread: Sendable {
    enum Command: Sendable {
        case begin(HTTPTransfer)
        /// The task has room for more bytes again.
        case goOn(HTTPTransfer)
        /// Nobody waits for it any more, whether or not it has ended.
        case drop(HTTPTransfer)
    }

    static let shared = CurlThread()

    private let orders = Mutex<[Command]>([])
    /// A byte in this pipe wakes the thread.
    private let bell: (hear: FileDescriptor, ring: FileDescriptor)

    private init() {
        do {
            let (hear, ring) = try FileDescriptor.pipe()
            bell = (hear, ring)
        } catch {
            preconditionFailure("no pipe to wake a thread by: \(error)")
        }
        let thread = Thread { CurlEventLoop(self).run() }
        thread.name = "http"
        thread.start()
    }

    func order(_ order: Command) {
        let isFirst = orders.withLock { orders in
            orders.append(order)
            return orders.count == 1
        }
        if isFirst { _ = try? bell.ring.writeAll([0]) }
    }

    /// Everything that was ordered since the last time.
    fileprivate func takeOrders() -> [Command] {
        orders.withLock { orders in
            defer { orders = [] }
            return orders
        }
    }

    fileprivate var ear: Int32 { bell.hear.rawValue }

    fileprivate func hear() {
        _ = try? withUnsafeTemporaryAllocation(byteCount: 64, alignment: 1) { try bell.hear.read(into: $0) }
    }
}

/// What never leaves the thread.
private final class CurlEventLoop {
    private let engine: CurlThread
    private let multi = curl_multi_init()
    private var running: [ObjectIdentifier: CurlHandle] = [:]
    /// Of the ways that take only so many at once.
    private var crowds: [HTTPOptions: (inside: Int, waiting: [HTTPTransfer])] = [:]

    /// Of connections that nobody uses, so many are kept.
    private static let keptConnections = 256

    init(_ engine: CurlThread) {
        self.engine = engine
        evenkeel_curl_keep_connections(multi, Self.keptConnections)
    }

    func run() {
        Self.ignoreBrokenPipes()
        while true {
            for order in engine.takeOrders() { carryOut(order) }
            var count: Int32 = 0
            curl_multi_perform(multi, &count)
            collect()
            var bell = curl_waitfd(fd: engine.ear, events: Int16(CURL_WAIT_POLLIN), revents: 0)
            // libcurl's own timers end the wait as well.
            curl_multi_poll(multi, &bell, 1, 60_000, nil)
            if bell.revents != 0 { engine.hear() }
        }
    }

    /// A write to a closed connection is an error and no signal.
    private static func ignoreBrokenPipes() {
        var signals = sigset_t()
        sigemptyset(&signals)
        sigaddset(&signals, SIGPIPE)
        pthread_sigmask(SIG_BLOCK, &signals, nil)
    }

    private func carryOut(_ order: CurlThread.Command) {
        switch order {
        case .begin(let transfer): admit(transfer)
        case .goOn(let transfer): running[ObjectIdentifier(transfer)]?.goOn()
        case .drop(let transfer):
            crowds[transfer.way]?.waiting.removeAll { $0 === transfer }
            remove(transfer)
        }
    }

    private func admit(_ transfer: HTTPTransfer) {
        if let width = transfer.way.width {
            var crowd = crowds[transfer.way] ?? (0, [])
            defer { crowds[transfer.way] = crowd }
            guard crowd.inside < width else {
                crowd.waiting.append(transfer)
                return
            }
            crowd.inside += 1
        }
        let handle = CurlHandle(transfer)
        running[ObjectIdentifier(transfer)] = handle
        curl_multi_add_handle(multi, handle.curl)
    }

    private func remove(_ transfer: HTTPTransfer) {
        guard let handle = running.removeValue(forKey: ObjectIdentifier(transfer)) else { return }
        curl_multi_remove_handle(multi, handle.curl)
        guard transfer.way.width != nil, var crowd = crowds[transfer.way] else { return }
        crowd.inside -= 1
        let next = crowd.waiting.isEmpty ? nil : crowd.waiting.removeFirst()
        crowds[transfer.way] = crowd.inside == 0 && next == nil ? nil : crowd
        if let next { admit(next) }
    }

    /// Tells the tasks whose exchanges have ended.
    private func collect() {
        var left: Int32 = 0
        while let message = curl_multi_info_read(multi, &left)?.pointee {
            guard message.msg == CURLMSG_DONE, let context = evenkeel_curl_context(message.easy_handle) else {
                continue
            }
            let transfer = Unmanaged<HTTPTransfer>.fromOpaque(context).takeUnretainedValue()
            guard let handle = running[ObjectIdentifier(transfer)] else { continue }
            let end = handle.end(message.data.result)
            remove(transfer)
            transfer.end(end)
        }
    }
}
