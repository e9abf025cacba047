internal import GraphModel
internal import Synchronization

/// Infers the date formats of a table's columns, each from all its values. `2/29/2024` shows how to read `1/2/2024`.
///
/// The extra pass over the files is made only when a date does not have the year first.
final class DateInference: Sendable {
    /// Gives batches of the table's rows.
    typealias Scan = @Sendable ((CSVBatch) -> Void) -> Void

    /// The formats of one group can read the same text. Years of two digits are never inferred.
    private static let groups: [[(pattern: String, format: ImportDateFormat)]] = [
        ["DD/MM/YYYY", "MM/DD/YYYY"], ["DD.MM.YYYY", "MM.DD.YYYY"], ["DD-MM-YYYY", "MM-DD-YYYY"], ["DD MMM YYYY"],
        ["DD-MMM-YYYY"], ["DD/MMM/YYYY"], ["DD. MMM YYYY"], ["MMM DD, YYYY"], ["MMM DD YYYY"],
    ].map { patterns in patterns.compactMap { pattern in ImportDateFormat(pattern).map { (pattern, $0) } } }
    /// With dots the day comes first wherever they are usual.
    private static let conventional = "DD.MM.YYYY"

    /// What one column shows about one group.
    private struct Evidence {
        /// The formats that read each value of this form.
        var candidates: [(pattern: String, format: ImportDateFormat)]
        var isAmbiguous = false

        var verdict: (pattern: String, format: ImportDateFormat)? {
            candidates.count == 1 || !isAmbiguous ? candidates.first : candidates.first { $0.pattern == conventional }
        }
    }

    private let columns: [(index: Int, column: ImportColumn)]
    private let arraySeparator: UInt8
    private let rules: ImportValueRules
    private let scan: Scan
    private let note: @Sendable (String) -> Void
    private let known = Mutex<[Int: [ImportDateFormat]]?>(nil)

    init(
        _ columns: [ImportColumn], arraySeparator: UInt8, _ rules: ImportValueRules, scan: @escaping Scan,
        note: @escaping @Sendable (String) -> Void
    ) {
        self.columns = columns.enumerated().filter(\.element.hasDates).map { ($0, $1) }
        (self.arraySeparator, self.scan, self.note) = (arraySeparator, scan, note)
        self.rules = rules
    }

    /// The formats that are certain for a column.
    func formats(ofColumn index: Int) -> [ImportDateFormat] {
        known.withLock { known in
            if known == nil { known = infer() }
            return known?[index] ?? []
        }
    }

    private func infer() -> [Int: [ImportDateFormat]] {
        var evidence = columns.map { _ in [Evidence?](repeating: nil, count: Self.groups.count) }
        scan { batch in
            batch.withBytes { bytes in
                for (number, (index, column)) in columns.enumerated() {
                    for row in 0..<batch.rowCount {
                        let field = batch.field(row, index, bytes).bytes
                        for part in column.isArray ? rules.elements(of: field, arraySeparator) : [field] {
                            Self.add(Array(part.withoutBlanks), to: &evidence[number])
                        }
                    }
                }
            }
        }
        var formats: [Int: [ImportDateFormat]] = [:]
        for ((index, column), found) in zip(columns, evidence) {
            let verdicts = found.compactMap { $0?.verdict }
            if verdicts.isEmpty { continue }
            formats[index] = verdicts.map(\.format)
            note("dates in column \"\(column.name)\" are read as \(verdicts.map(\.pattern).joined(separator: " or "))")
        }
        return formats
    }

    private static func add(_ text: [UInt8], to evidence: inout [Evidence?]) {
        for (number, group) in groups.enumerated() {
            let readings = group.compactMap { entry in
                entry.format.date(text).map { (pattern: entry.pattern, date: $0) }
            }
            guard let first = readings.first else { continue }
            var known = evidence[number].take() ?? Evidence(candidates: group)
            known.candidates.removeAll { candidate in !readings.contains { $0.pattern == candidate.pattern } }
            if readings.contains(where: { $0.date != first.date }) { known.isAmbiguous = true }
            return evidence[number] = known
        }
    }
}
