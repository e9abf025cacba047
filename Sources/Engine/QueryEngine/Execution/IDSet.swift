internal import GraphModel

/// A set of ids, for counting distinct ones. A small set is a hash table. A large one consists of pages of bits, which
/// are made when they are first needed.
struct IDSet {
    private(set) var count = 0
    /// A hash table with open addressing; `noID` marks a free slot. Empty once the set uses pages.
    private var table: ContiguousArray<UInt64> = []
    private var directory: ContiguousArray<Int32> = []
    private var words: ContiguousArray<UInt64> = []
    private static let tableCountMaximum = 512
    private static let pageShift: UInt64 = 12
    private static let wordsPerPage = 64

    init() {}

    /// Memory of the set, in bytes.
    var byteCount: Int { (table.count + words.count) * 8 + directory.count * 4 }

    /// Makes a set that will probably become large. It uses pages from the beginning.
    ///
    /// - Parameter expectedMaximum: about the highest id.
    init(expectedMaximum: Int) {
        let pageCount = expectedMaximum >> Int(Self.pageShift) + 1
        directory = ContiguousArray(repeating: -1, count: min(max(pageCount, 1), 1 << 16))
        words.reserveCapacity(min(pageCount, 64) * Self.wordsPerPage)
    }

    /// Removes all ids.
    mutating func removeAll() {
        count = 0
        if !directory.isEmpty {
            for index in directory.indices { directory[index] = -1 }
            words.removeAll(keepingCapacity: words.count <= 1 << 16)
        }
        for index in table.indices { table[index] = noID }
    }

    /// Adds an id. Returns whether it is new.
    @inline(__always)
    @discardableResult
    mutating func insert(_ id: UInt64) -> Bool {
        if directory.isEmpty { return insertIntoTable(id) }
        return insertIntoPages(id)
    }

    func contains(_ id: UInt64) -> Bool {
        guard directory.isEmpty else {
            let page = Int(truncatingIfNeeded: id >> Self.pageShift)
            guard page < directory.count, directory[page] >= 0 else { return false }
            return words[Int(directory[page]) | Int(id >> 6 & 63)] &>> id & 1 != 0
        }
        if table.isEmpty { return false }
        var place = Self.hash(id) & (table.count - 1)
        while table[place] != id, table[place] != noID { place = (place + 1) & (table.count - 1) }
        return table[place] == id
    }

    /// Adds the first `count` ids.
    mutating func insert(contentsOf ids: ContiguousArray<UInt64>, count: Int) {
        var index = 0
        while index < count, directory.isEmpty {
            if ids[index] != noID { insertIntoTable(ids[index]) }
            index += 1
        }
        // The words are in a local variable, so that the loop need not write the field back for every id.
        var words: ContiguousArray<UInt64> = []
        swap(&words, &self.words)
        var added = 0
        while index < count {
            let id = ids[index]
            index += 1
            if id == noID { continue }
            let page = Int(truncatingIfNeeded: id >> Self.pageShift)
            var start = page < directory.count ? Int(directory[page]) : -1
            if start < 0 { start = makePage(page, &words) }
            let word = start | Int(truncatingIfNeeded: id >> 6) & 63
            let before = words[word]
            let after = before | (1 as UInt64) << (id & 63)
            words[word] = after
            added &+= before == after ? 0 : 1
        }
        swap(&words, &self.words)
        self.count += added
    }

    @inline(__always)
    @discardableResult
    private mutating func insertIntoPages(_ id: UInt64) -> Bool {
        let page = Int(truncatingIfNeeded: id >> Self.pageShift)
        var start = page < directory.count ? Int(directory[page]) : -1
        if start < 0 {
            var words: ContiguousArray<UInt64> = []
            swap(&words, &self.words)
            start = makePage(page, &words)
            swap(&words, &self.words)
        }
        let word = start | Int(truncatingIfNeeded: id >> 6) & 63
        let before = words[word]
        words[word] = before | (1 as UInt64) << (id & 63)
        let isNew = before != words[word]
        count &+= isNew ? 1 : 0
        return isNew
    }

    /// Makes a page. Returns the index of its first word.
    private mutating func makePage(_ page: Int, _ words: inout ContiguousArray<UInt64>) -> Int {
        if page >= directory.count {
            directory.append(
                contentsOf: repeatElement(-1, count: max(page + 1, directory.count * 2) - directory.count))
        }
        let start = words.count
        words.append(contentsOf: repeatElement(0, count: Self.wordsPerPage))
        directory[page] = Int32(start)
        return start
    }

    @discardableResult
    private mutating func insertIntoTable(_ id: UInt64) -> Bool {
        if count * 2 >= table.count { if grow() { return insertIntoPages(id) } }
        let mask = table.count - 1
        var place = Self.hash(id) & mask
        while table[place] != noID {
            if table[place] == id { return false }
            place = (place + 1) & mask
        }
        table[place] = id
        count += 1
        return true
    }

    /// Makes room in the table. Returns true when the set has moved to pages instead.
    private mutating func grow() -> Bool {
        let old = table
        if old.count >= Self.tableCountMaximum {
            table = []
            count = 0
            for id in old where id != noID { insertIntoPages(id) }
            return true
        }
        table = ContiguousArray(repeating: noID, count: max(16, old.count * 4))
        count = 0
        for id in old where id != noID { insertIntoTable(id) }
        return false
    }

    static func hash(_ id: UInt64) -> Int {
        Int(truncatingIfNeeded: (id &* 0x9E37_79B9_7F4A_7C15) >> 32)
    }
}
