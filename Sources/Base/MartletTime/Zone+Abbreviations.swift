package import GraphModel

// The short names of zones that Java reads beside those of the tz database.
extension Zone {
    /// The three-letter ids of `java.util.TimeZone`. They name regions, so `PST` has summer time too.
    private static let legacyRegions = [
        "ACT": "Australia/Darwin", "AET": "Australia/Sydney", "AGT": "America/Argentina/Buenos_Aires",
        "ART": "Africa/Cairo", "AST": "America/Anchorage", "BET": "America/Sao_Paulo", "BST": "Asia/Dhaka",
        "CAT": "Africa/Harare", "CNT": "America/St_Johns", "CST": "America/Chicago", "CTT": "Asia/Shanghai",
        "EAT": "Africa/Addis_Ababa", "ECT": "Europe/Paris", "IET": "America/Indiana/Indianapolis",
        "IST": "Asia/Kolkata", "JST": "Asia/Tokyo", "MIT": "Pacific/Apia", "NET": "Asia/Yerevan",
        "NST": "Pacific/Auckland", "PLT": "Asia/Karachi", "PNT": "America/Phoenix", "PRT": "America/Puerto_Rico",
        "PST": "America/Los_Angeles", "SST": "Pacific/Guadalcanal", "VST": "Asia/Ho_Chi_Minh",
        "EST": "-05:00", "MST": "-07:00", "HST": "-10:00",
    ]

    /// In the text of a date, an abbreviation says whether it is summer time, and so stands for one offset.
    private static let abbreviatedOffsets = [
        "WET": "+00:00", "WEST": "+01:00", "BST": "+01:00", "CET": "+01:00", "CEST": "+02:00", "EET": "+02:00",
        "EEST": "+03:00", "MSK": "+03:00", "SAST": "+02:00", "IST": "+05:30", "HKT": "+08:00", "JST": "+09:00",
        "KST": "+09:00", "AWST": "+08:00", "ACST": "+09:30", "ACDT": "+10:30", "AEST": "+10:00", "AEDT": "+11:00",
        "NZST": "+12:00", "NZDT": "+13:00", "AST": "-04:00", "ADT": "-03:00", "EST": "-05:00", "EDT": "-04:00",
        "CST": "-06:00", "CDT": "-05:00", "MST": "-07:00", "MDT": "-06:00", "PST": "-08:00", "PDT": "-07:00",
        "AKST": "-09:00", "AKDT": "-08:00", "HST": "-10:00",
    ]

    /// Also reads Java's three-letter ids, such as `PST`.
    package init(javaID: String) throws(GraphError) {
        try self.init(Self.legacyRegions[javaID] ?? javaID)
    }

    /// Also reads abbreviations, such as `CEST`.
    init(inDate text: String) throws(GraphError) {
        try self.init(Self.abbreviatedOffsets[text] ?? text)
    }
}
