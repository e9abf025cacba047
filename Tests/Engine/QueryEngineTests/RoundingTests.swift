import QueryTestSupport
import Testing

@Suite struct RoundingTests {
    @Test(arguments: [
        ("2.675, 2", "2.68"), ("-0.15, 1", "-0.2"), ("1.005, 2", "1.01"), ("-0.04, 1", "0.0"),
        ("0.285, 2, 'HALF_EVEN'", "0.28"),
        ("0.295, 2, 'HALF_EVEN'", "0.3"), ("0.35, 1, 'HALF_DOWN'", "0.3"),
        ("0.35000000000000003, 1, 'HALF_DOWN'", "0.4"),
    ])
    func tiesGoByTheDigits(arguments: String, result: String) throws {
        #expect(try Graph().lines("RETURN round(\(arguments))") == [result])
    }

    @Test(
        arguments: [
            (0.5, 1), (1.5, 2), (2.5, 3), (-0.5, 0), (-1.5, -1), (-2.5, -2), (-0.3, 0), (0.5.nextDown, 0),
            ((-0.5).nextDown, -1),
            (0x1p52 - 0.5, 0x1p52), (0x1p52 - 1.5, 0x1p52 - 1), (0.5 - 0x1p52, 1 - 0x1p52), (0x1p52 + 1, 0x1p52 + 1),
        ] as [(Double, Double)])
    func halvesGoUpWithoutPlaces(number: Double, rounded: Double) throws {
        let query = "UNWIND range(1, 100) AS i WITH \(number) + (i - i) AS x RETURN DISTINCT round(x), round([x][0])"
        #expect(try Graph().lines(query) == Graph().lines("RETURN \(rounded), \(rounded) AS again"))
    }

    /// The modes UP and DOWN go by the digits, and the nearest number is one of their two results.
    @Test func roundingWithoutDigitsAgreesWithTheDigits() throws {
        let lines = try Graph().lines(
            """
            UNWIND range(-3000, 3000) AS i UNWIND [i / 1000.0, i / 7.0, i * 1234567.891, i * 1e-7] AS x
            UNWIND [1, 2, 5, 12] AS p
            WITH x, p, round(x, p) AS found, round(x, p, 'UP') AS up, round(x, p, 'DOWN') AS down
            WITH found, up, down, abs(up - x) / abs(x - down) AS ratio
            WHERE toString(found) <> toString(CASE WHEN ratio < 0.9 THEN up WHEN ratio > 1.1 THEN down
                WHEN found = up THEN up ELSE down END)
            RETURN found, up, down
            """)
        #expect(lines == [])
    }
}
