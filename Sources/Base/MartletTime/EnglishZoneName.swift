/// The English names of the time of a zone. The system's tables have only abbreviations, so these are known for UTC, North America
/// and Europe alone.
struct EnglishZoneName {
    /// `Eastern Daylight Time`
    let specific: String
    /// `Eastern Time`
    let generic: String
    /// `ET`
    let shortGeneric: String

    private struct Family {
        let name: String
        let winter: String
        let summer: String
        /// In winter. It tells the CST of Chicago from that of Shanghai.
        let offsetHours: Int32

        var isAmerican: Bool { offsetHours < 0 }
    }

    private static let families: [Family] = [
        Family(name: "Alaska", winter: "AKST", summer: "AKDT", offsetHours: -9),
        Family(name: "Pacific", winter: "PST", summer: "PDT", offsetHours: -8),
        Family(name: "Mountain", winter: "MST", summer: "MDT", offsetHours: -7),
        Family(name: "Central", winter: "CST", summer: "CDT", offsetHours: -6),
        Family(name: "Eastern", winter: "EST", summer: "EDT", offsetHours: -5),
        Family(name: "Atlantic", winter: "AST", summer: "ADT", offsetHours: -4),
        Family(name: "Western European", winter: "WET", summer: "WEST", offsetHours: 0),
        Family(name: "Central European", winter: "CET", summer: "CEST", offsetHours: 1),
        Family(name: "Eastern European", winter: "EET", summer: "EEST", offsetHours: 2),
    ]

    private static let singleNames: [String: String] = [
        "UTC": "Coordinated Universal Time", "GMT": "Greenwich Mean Time", "BST": "British Summer Time",
    ]

    init?(abbreviation: String, offsetSeconds: Int32) {
        if let name = Self.singleNames[abbreviation], offsetSeconds >= 0 {
            (specific, generic, shortGeneric) = (name, name, abbreviation)
            return
        }
        guard let family = Self.families.first(where: { $0.winter == abbreviation || $0.summer == abbreviation }) else {
            return nil
        }
        let isSummer = abbreviation == family.summer
        guard offsetSeconds == (family.offsetHours + (isSummer ? 1 : 0)) * 3600 else { return nil }
        let season = !isSummer ? "Standard" : family.isAmerican ? "Daylight" : "Summer"
        specific = "\(family.name) \(season) Time"
        generic = "\(family.name) Time"
        shortGeneric = family.isAmerican ? family.winter.dropLast("ST".count) + "T" : family.winter
    }
}
