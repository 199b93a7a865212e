// The steps before the first command: handshake and login.
import CLibSSH2
import NIOCore

/// An operation that must be finished before another may start on its session, as libssh2 demands.
protocol SSHSessionOperation: AnyObject {
    /// Goes on as far as the bytes at hand allow; true when finished.
    func advance(_ session: LibSSH2Session) -> Bool
    /// Ends it from outside.
    func fail(_ error: any Error)
}

/// Runs a step again and again until it is done, and gives its value to the waiting caller.
final class SSHSetupOperation<Value: Sendable>: SSHSessionOperation {
    private let promise: EventLoopPromise<Value>
    private let step: (LibSSH2Session) -> NonBlockingResult<Result<Value, SSHError>>
    private let mapError: (LibSSH2Error, LibSSH2Session) -> SSHError
    /// Ends the operation when its time is up.
    var deadline: Scheduled<Void>?

    init(
        _ promise: EventLoopPromise<Value>,
        step: @escaping (LibSSH2Session) -> NonBlockingResult<Result<Value, SSHError>>,
        mapError: @escaping (LibSSH2Error, LibSSH2Session) -> SSHError
    ) {
        self.promise = promise
        self.step = step
        self.mapError = mapError
    }

    func advance(_ session: LibSSH2Session) -> Bool {
        switch step(session) {
        case .wouldBlock: return false
        case .failed(let failure): promise.fail(mapError(failure, session))
        case .done(let outcome): promise.completeWith(outcome.mapError { $0 })
        }
        deadline?.cancel()
        return true
    }

    func fail(_ error: any Error) {
        deadline?.cancel()
        promise.fail(error)
    }
}
