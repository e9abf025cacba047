internal import FileSystem

/// The processor time that `body` takes on this thread, in seconds.
///
/// It tells an algorithm's order of growth on a busy machine too. A `.timeLimit` does not: it goes by the clock, and includes
/// the minutes that a test waits for a thread behind others.
package func processorSeconds(of body: () throws -> Void) rethrows -> Double {
    let begin = threadProcessorNanoseconds()
    try body()
    return Double(threadProcessorNanoseconds() - begin) / 1e9
}
