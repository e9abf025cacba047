internal import Database
internal import GraphModel
internal import QueryEngine

extension Call {
    /// Answers with what `run` makes, while it makes it: see ``ResultPipe``. An error before anything had to leave is
    /// thrown; a client that leaves ends the run.
    ///
    /// - Parameter streamType: what the answer is, when it is always a stream.
    func piped(
        _ database: Database, _ control: ExecutionControl, as streamType: ContentType? = nil,
        _ run: @escaping @Sendable (ResultPipe) async throws(GraphError) -> ResultPipe.Ending
    ) async throws(GraphError) -> Answer {
        let contentType = streamType ?? self.contentType
        let pipe = ResultPipe(isStreamed || streamType != nil ? .streamed : .whole) { database.whileBlocked($0) }
        // A query whose client has gone would only be in the way of others.
        let client = connection.client
        client.onLeaving {
            control.cancel()
            pipe.abandon()
        }
        Task(executorPreference: connection.executor) {
            do throws(GraphError) { pipe.finish(.success(try await run(pipe))) } catch { pipe.finish(.failure(error)) }
        }
        switch await pipe.start() {
        case .ended(.success(let ending), let chunks):
            client.onLeaving(nil)
            var answer = Answer(.ok, contentType, .buffers(chunks + ending.kept))
            answer.transactionID = ending.transactionID
            return answer
        case .ended(.failure(let error), _):
            client.onLeaving(nil)
            throw error
        case .started where head.method == .head:
            // Its client learns that there is a long answer, and takes none of it.
            client.onLeaving(nil)
            pipe.abandon()
            control.cancel()
            return Answer(.ok, contentType, .stream { { nil } })
        case .started:
            return Answer(
                .ok, contentType,
                .stream {
                    {
                        if let chunks = try await pipe.next() { return chunks }
                        client.onLeaving(nil)
                        return nil
                    }
                })
        }
    }
}
