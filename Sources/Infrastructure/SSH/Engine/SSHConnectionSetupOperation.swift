// The steps before the first command: handshake and login.
import CLibSSH2
import NIOCore

/// An operation on an SSH session, such as the handshake or a login. libssh2 allows only one such operation at a time
/// on a session.
protocol NonBlockingLibSSH2Operation: AnyObject {
    /// Advances as far as the received bytes allow. Returns true when finished.
    func advance(_ session: LibSSH2Session) -> Bool
    /// Aborts the operation with this error.
    func fail(_ error: any Error)
}

/// Repeats a non-blocking call, such as the handshake or a login, until it is done. Passes the result to the waiting
/// caller.
final class SSHConnectionSetupOperation<Value: Sendable>: NonBlockingLibSSH2Operation {
    private let promise: EventLoopPromise<Value>
    private let step: (LibSSH2Session) -> NonBlockingResult<Result<Value, SSHError>>
    private let mapError: (LibSSH2Error, LibSSH2Session) -> SSHError
    /// The timer that ends the operation at its timeout.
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
