public import CHeader
internal import Glibc
internal import GraphModel

// What all functions of martlet.h share: errors and handles. The header documents the functions themselves.

public typealias CError = UnsafeMutablePointer<martlet_error>
public typealias CText = UnsafePointer<CChar>
/// Where a function leaves a new handle.
public typealias CHandlePlace = UnsafeMutablePointer<OpaquePointer?>

/// Runs the body of a function, and gives its error to C.
func reporting(_ body: () throws(GraphError) -> Void) -> CError? {
    do throws(GraphError) {
        try body()
        return nil
    } catch {
        let isClients = error.code.name.hasPrefix("Neo.Client")
        let kind =
            error.isRetryable ? MARTLET_TRANSIENT_ERROR : isClients ? MARTLET_CLIENT_ERROR : MARTLET_DATABASE_ERROR
        // A message may quote the caller's text, and C would end it at a NUL.
        let message = String(decoding: error.message.utf8.map { $0 == 0 ? UInt8(ascii: " ") : $0 }, as: UTF8.self)
        let reported = CError.allocate(capacity: 1)
        reported.pointee = martlet_error(kind: UInt32(kind), code: strdup(error.code.name), message: strdup(message))
        return reported
    }
}

@_cdecl("martlet_error_free")
public func freeError(_ error: CError?) {
    guard let error else { return }
    free(UnsafeMutablePointer(mutating: error.pointee.code))
    free(UnsafeMutablePointer(mutating: error.pointee.message))
    error.deallocate()
}

@_cdecl("martlet_version")
public func version() -> CText? { CText(bitPattern: versionAddress) }

private let versionAddress: Int = Int(bitPattern: strdup(martletVersion))

/// An object that C holds by a pointer.
protocol Handle: AnyObject {
    /// Its name as an argument.
    static var argumentName: String { get }
}

extension DatabaseHandle: Handle { static let argumentName: String = "the database" }
extension TransactionHandle: Handle { static let argumentName: String = "the transaction" }
extension ResultHandle: Handle { static let argumentName: String = "the result" }

extension Handle {
    /// A pointer that keeps the object until ``release(_:)``.
    func retained() -> OpaquePointer { OpaquePointer(Unmanaged.passRetained(self).toOpaque()) }

    static func at(_ pointer: OpaquePointer?) throws(GraphError) -> Self {
        Unmanaged<Self>.fromOpaque(UnsafeRawPointer(try required(pointer, argumentName))).takeUnretainedValue()
    }

    static func release(_ pointer: OpaquePointer?) {
        guard let pointer, !ForkGuard.isForked else { return }
        Unmanaged<Self>.fromOpaque(UnsafeRawPointer(pointer)).release()
    }
}
