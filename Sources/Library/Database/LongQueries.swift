package import GraphModel

/// The long queries of a server by database, and the share of the cores that each database has for them.
package struct LongQueries {
    package struct Counts: Equatable {
        /// Jobs that have turned out to be long, and threads that help them.
        package var long: Int = 0
        /// Jobs that wait for somebody outside. Short ones count too.
        package var blocked: Int = 0
        /// Jobs that wait for a place among the long ones.
        package var parked: Int = 0

        /// Long jobs that use the cores, at least. One that waits for its client takes no place from another.
        var running: Int { max(0, long - blocked) }
    }

    package private(set) var total: Counts = Counts()
    private var byDatabase: [DatabaseID: Counts] = [:]
    /// What operators have set.
    package var coreLimits: [DatabaseID: Int] = [:]

    package init() {}

    package mutating func change(_ database: DatabaseID, _ body: (inout Counts) -> Void) {
        var counts = byDatabase[database] ?? Counts()
        body(&counts)
        body(&total)
        byDatabase[database] = counts == Counts() ? nil : counts
    }

    /// Whether one more query of a database may run as a long one.
    package func hasPlace(for database: DatabaseID, of maximum: Int) -> Bool {
        hasRoom(for: database, of: maximum, \.running)
    }

    /// Whether one more may wait for that.
    package func mayPark(_ database: DatabaseID, of maximum: Int) -> Bool {
        hasRoom(for: database, of: maximum, \.parked)
    }

    private func hasRoom(for database: DatabaseID, of maximum: Int, _ count: (Counts) -> Int) -> Bool {
        let others = byDatabase.filter { $0.key != database }.values.map(count).filter { $0 > 0 }
        let own = byDatabase[database].map(count) ?? 0
        return EqualShare.admits(own: own, total: own + others.reduce(0, +), otherCount: others.count, of: maximum)
    }

    /// By which factor the long queries of a database have to slow down; 1 or less is not at all.
    ///
    /// Each other database gets an equal part of the cores, or as many as it has long queries. This one gets the rest.
    ///
    /// - Parameter isContended: whether short jobs wait. Otherwise a database that is alone, and has no limit, goes on unhindered.
    package func slowdown(of database: DatabaseID, coreCount: Int, isContended: Bool) -> Double {
        let others = byDatabase.filter { $0.key != database }.values.map(\.running).filter { $0 > 0 }
        let limit = coreLimits[database]
        guard isContended || !others.isEmpty || limit != nil else { return 1 }
        let equalPart = Double(coreCount) / Double(others.count + 1)
        let left = Double(coreCount) - others.reduce(0) { $0 + min(Double($1), equalPart) }
        return Double(byDatabase[database]?.running ?? 0) / min(left, Double(limit ?? coreCount))
    }
}

/// How databases share a number of places.
enum EqualShare {
    /// One database may take all of them. Another one then still gets its equal part, in further places, until there are twice
    /// as many.
    ///
    /// - Parameter otherCount: the other databases that have a place.
    static func admits(own: Int, total: Int, otherCount: Int, of maximum: Int) -> Bool {
        total < maximum || otherCount > 0 && own < max(1, maximum / (otherCount + 1)) && total / 2 < maximum
    }
}
