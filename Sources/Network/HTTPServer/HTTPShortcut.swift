internal import NIOCore
internal import NIOHTTP1

/// Answers requests that wait for nothing, in the call of the event loop that has read them. To resume the connection's
/// task costs more than such an answer.
package protocol HTTPShortcut: AnyObject {
    /// The answer to a GET request; nil leaves the request to the connection's responder.
    func answer(_ request: HTTPRequest, _ connection: HTTPConnection) -> (head: HTTPResponse, body: [UInt8])?
}

extension HTTPConnection {
    /// Answers the first requests that have come, as far as the shortcut can. Returns whether there were any.
    func takeShortcut() -> Bool {
        guard exchange == nil, let shortcut, let context, !isDraining() else { return false }
        let before = writtenByteCount
        while let head = incoming.firstWithoutBody, head.method == .GET, context.channel.isWritable {
            let request = HTTPRequest(head)
            guard Exchange(head, request.headerFields).isKept, var answer = shortcut.answer(request, self) else {
                break
            }
            write(answer.head.finish(isOld: false, isLast: false, .bytes(answer.body.count), body: answer.body))
            // The head and the end.
            _ = (takePart(), takePart())
        }
        if writtenByteCount == before { return false }
        context.flush()
        return true
    }
}
