internal import CUTF8Proc

/// The normal forms of Unicode: texts that look the same get the same characters.
package enum Normalizer {
    package enum Form: String, CaseIterable {
        case nfc = "NFC"
        case nfd = "NFD"
        case nfkc = "NFKC"
        case nfkd = "NFKD"

        /// Whether characters are taken apart that only mean the same, such as ligatures.
        var isCompatible: Bool { self == .nfkc || self == .nfkd }
        var composes: Bool { self == .nfc || self == .nfkc }
    }

    /// That of the system's tables.
    package static var unicodeVersion: String { String(cString: utf8proc_unicode_version()) }

    package static func normalize(_ text: String, _ form: Form) -> String {
        // ASCII is normal in every form. So is Latin-1 in NFC, but that is not worth a test.
        if text.utf8.allSatisfy({ $0 < 0x80 }) { return text }
        let options = utf8proc_option_t(
            UTF8PROC_STABLE.rawValue | (form.composes ? UTF8PROC_COMPOSE : UTF8PROC_DECOMPOSE).rawValue
                | (form.isCompatible ? UTF8PROC_COMPAT.rawValue : 0))
        var codes = decomposed(text, options)
        sortMarks(&codes)
        var result = String.UnicodeScalarView()
        // utf8proc takes U+11A7 for a trailing consonant of Hangul, and drops it after a syllable.
        for (index, part) in codes.split(separator: 0x11A7, omittingEmptySubsequences: false).enumerated() {
            if index > 0 { result.append("\u{11A7}") }
            var part = Array(part)
            let count = utf8proc_normalize_utf32(&part, part.count, options)
            result.append(contentsOf: part.prefix(max(0, count)).lazy.compactMap { Unicode.Scalar(UInt32($0)) })
        }
        return String(result)
    }

    private static func decomposed(_ text: String, _ options: utf8proc_option_t) -> [Int32] {
        var codes: [Int32] = []
        // The longest decomposition has 18 code points.
        var parts = [Int32](repeating: 0, count: 32)
        for scalar in text.unicodeScalars {
            let count = utf8proc_decompose_char(Int32(scalar.value), &parts, parts.count, options, nil)
            codes += parts.prefix(max(0, count))
        }
        return codes
    }

    /// Canonical ordering: a stable sort of each run of combining marks. That of `utf8proc_map` takes quadratic time.
    private static func sortMarks(_ codes: inout [Int32]) {
        func combiningClass(_ code: Int32) -> Int16 { utf8proc_get_property(code).pointee.combining_class }
        var start = 0
        while start < codes.count {
            let end: Int = codes[start...].firstIndex { combiningClass($0) == 0 } ?? codes.count
            if end - start > 1 {
                let sorted = codes[start..<end].sorted { combiningClass($0) < combiningClass($1) }
                codes.replaceSubrange(start..<end, with: sorted)
            }
            start = end + 1
        }
    }
}
