internal import CMartlet
internal import FileSystem
internal import MartletText

/// Stands for all outside of Martlet that an analyzer's terms depend on. Terms under equal fingerprints fit together.
///
/// Snowball tells no version, and sample words would miss the change of a rare rule. So its code counts, as it is loaded.
/// Another build of the same release therefore causes a rebuild that changes nothing.
package struct AnalyzerFingerprint: Sendable, Equatable {
    /// Never 0.
    package let rawValue: UInt32

    /// nil for 0, which files have that were written without a fingerprint.
    package init?(rawValue: UInt32) {
        guard rawValue != 0 else { return nil }
        self.rawValue = rawValue
    }

    init(of analysis: any Analysis) {
        var parts = ["Unicode \(Self.unicodeVersion)"]
        if analysis.usesSnowball { parts.append("Snowball \(Self.snowballChecksum)") }
        if analysis.usesNormalForms { parts.append("utf8proc \(Normalizer.unicodeVersion)") }
        rawValue = max(1, CRC32C.checksum(Array(parts.joined(separator: ", ").utf8)))
    }

    /// That of Swift's tables. Every version has added characters to the first two planes.
    private static let unicodeVersion: String = {
        var newest: Unicode.Version = (major: 0, minor: 0)
        for value in UInt32(0)..<0x20000 {
            if let age = Unicode.Scalar(value)?.properties.age, age > newest { newest = age }
        }
        return "\(newest.major).\(newest.minor)"
    }()

    private static let snowballChecksum = martlet_checksum_of_library("sb_stemmer_stem")
}
