/// Lets the caller cancel long work.
package protocol Interruptible: AnyObject {
    /// Throws when the work must end.
    func check() throws(GraphError)
}
