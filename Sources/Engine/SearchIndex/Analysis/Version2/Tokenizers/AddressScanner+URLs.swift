/// URLs of the schemes `http`, `https`, `ftp` and `file` (RFC 1738 and 3986).
///
/// A method for an optional part returns its `start` when the part is missing.
extension AddressScanner {
    private static let loginCharacters = Characters(alphanumericsAnd: "-._~!$&'()*+,;=")
    private static let webPathCharacters = Characters(alphanumericsAnd: "-._~/;:@&=")
    private static let filePathCharacters = Characters(alphanumericsAnd: "-._~/?:@&=")
    private static let queryCharacters = Characters(alphanumericsAnd: "-._~!$&'()*+,;=:@/?")
    private static let transferTypes = Characters { "aidAID".unicodeScalars.contains($0) }
    private static let portDigitCountMaximum = 5

    /// Without a scheme, a URL is an evident host and at least one more part.
    func urlEnd(from start: Int) -> Int? {
        if let authority = end(of: "http://", from: start) ?? end(of: "https://", from: start) {
            return longestAfterHost(from: authority, rest: webPartsEnd)
        }
        if let authority = end(of: "ftp://", from: start) {
            return longestAfterHost(from: authority, rest: ftpPartsEnd)
        }
        if let host = end(of: "file://", from: start) {
            return filePathEnd(from: hostEnd(from: host) ?? host).map(fragmentEnd)
        }
        return evidentHostEnd(from: start) { webPartsEnd(from: $0) > $0 }.map(webPartsEnd)
    }

    /// Reads the host with and without a login before it, and takes the reading that `rest` carries further.
    private func longestAfterHost(from start: Int, rest: (Int) -> Int?) -> Int? {
        let withoutLogin = hostEnd(from: start).flatMap(rest)
        guard let withLogin = loginEnd(from: start).flatMap(hostEnd).flatMap(rest) else { return withoutLogin }
        return max(withLogin, withoutLogin ?? start)
    }

    /// `user@` or `user:password@`.
    private func loginEnd(from start: Int) -> Int? {
        var end = encodedEnd(of: Self.loginCharacters, from: start)
        if has(":", at: end) { end = encodedEnd(of: Self.loginCharacters, from: end + 1) }
        return has("@", at: end) ? end + 1 : nil
    }

    /// Port, path, query and fragment, each optional.
    private func webPartsEnd(from start: Int) -> Int {
        var end = portEnd(from: start)
        if has("/", at: end) { end = encodedEnd(of: Self.webPathCharacters, from: end) }
        if has("?", at: end) { end = encodedEnd(of: Self.queryCharacters, from: end) }
        return fragmentEnd(from: end)
    }

    /// Port, path, transfer type and fragment. Only the path is required.
    private func ftpPartsEnd(from start: Int) -> Int? {
        guard var end = filePathEnd(from: portEnd(from: start)) else { return nil }
        if let type = self.end(of: ";type=", from: end), has(Self.transferTypes, at: type) { end = type + 1 }
        return fragmentEnd(from: end)
    }

    private func filePathEnd(from start: Int) -> Int? {
        has("/", at: start) ? encodedEnd(of: Self.filePathCharacters, from: start) : nil
    }

    private func portEnd(from start: Int) -> Int {
        let number = start + 1
        guard has(":", at: start), has(Self.digits, at: number) else { return start }
        return min(runEnd(of: Self.digits, from: number), number + Self.portDigitCountMaximum)
    }

    private func fragmentEnd(from start: Int) -> Int {
        has("#", at: start) ? encodedEnd(of: Self.queryCharacters, from: start + 1) : start
    }

    /// A run of `characters` and of escapes such as `%2F`.
    private func encodedEnd(of characters: Characters, from start: Int) -> Int {
        var end = runEnd(of: characters, from: start)
        while has("%", at: end), has(Self.hexDigits, at: end + 1), has(Self.hexDigits, at: end + 2) {
            end = runEnd(of: characters, from: end + 3)
        }
        return end
    }
}
