internal import FileSystem
internal import Glibc

/// What to add to the message about a file that cannot be read; empty unless this process lacks the permission.
func ownerHint(for path: String) -> String {
    guard access(path, R_OK) != 0, errno == EACCES else { return "" }
    // The file itself cannot be seen if a directory above it is closed.
    var closed = absolutePath(path)
    var status = stat()
    while stat(closed, &status) != 0, closed != "/" { closed = parentDirectory(closed) }
    let remedy = status.st_uid == 0 ? "let it read that" : "let it read that, or run as that user"
    return ". \(closed) belongs to user \(status.st_uid), and this process runs as \(geteuid()): \(remedy)"
}
