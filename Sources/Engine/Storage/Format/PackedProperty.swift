internal import CMartlet
internal import FileSystem
internal import GraphModel

/// A property in 16 bytes that need no reference counting. A boolean or a number is in these. Any other value is the address
/// of its bytes, which somebody else keeps: a log entry, a transaction's commands, or an overlay.
struct PackedProperty {
    enum Content {
        /// Among changes, a removed property.
        case null
        case boolean(Bool)
        case integer(Int64)
        case float(Double)
        /// The UTF-8 of a string.
        case text(UnsafeRawBufferPointer)
        /// Any other value, as ``ValueCodec`` writes it.
        case encoded(UnsafeRawBufferPointer)
    }

    /// The bits of a number, or an address.
    private let word: UInt64
    let key: TokenID
    /// One of the forms of numbers; or ``textBit`` or ``encodedBit`` with the number of bytes.
    private let form: UInt32

    private static var nullForm: UInt32 { 0 }
    private static var booleanForm: UInt32 { 1 }
    private static var integerForm: UInt32 { 2 }
    private static var floatForm: UInt32 { 3 }
    private static var textBit: UInt32 { 1 << 30 }
    private static var encodedBit: UInt32 { 1 << 31 }
    /// No log entry has room for a longer value.
    static var byteCountLimit: Int { Int(textBit) }

    init(removing key: TokenID) { self.init(key, Self.nullForm, 0) }

    private init(_ key: TokenID, _ form: UInt32, _ word: UInt64) {
        self.word = word
        self.key = key
        self.form = form
    }

    /// A row of a vector, which keeps its text.
    @inline(__always)
    init(key: TokenID, _ cells: Vector.Cells, _ kind: Vector.Kind, row: Int) {
        let word = UInt64(bitPattern: cells.words[row])
        switch cells.isNull[row] ? .null : kind {
        case .null: self.init(removing: key)
        case .boolean: self.init(key, Self.booleanForm, word == 0 ? 0 : 1)
        case .integer: self.init(key, Self.integerForm, word)
        case .mixed where cells.lengths[row] == 1:
            self.init(key, Self.integerForm, UInt64(bitPattern: Int64(cells.float(row))))
        case .float, .mixed: self.init(key, Self.floatForm, word)
        case .text: self.init(key, Self.textBit | UInt32(cells.lengths[row]), word)
        }
    }

    /// Whether a value needs no encoding, and is not null.
    @inline(__always)
    static func canBorrow(_ value: Value) -> Bool {
        switch value {
        case .boolean, .integer, .float: true
        case .string(let string): string.text.utf8.count < byteCountLimit
        default: false
        }
    }

    /// Calls `body` with such a value, which keeps its text.
    @inline(__always)
    static func borrow(_ value: Value, key: TokenID, _ body: (PackedProperty) -> Void) {
        switch value {
        case .boolean(let flag): body(PackedProperty(key, booleanForm, flag ? 1 : 0))
        case .integer(let number): body(PackedProperty(key, integerForm, UInt64(bitPattern: number)))
        case .float(let number): body(PackedProperty(key, floatForm, number.bitPattern))
        case .string(let string):
            var text = string.text
            text.withUTF8 {
                body(PackedProperty(key, textBit | UInt32($0.count), UInt64(UInt(bitPattern: $0.baseAddress))))
            }
        default: invariant(false, "a value of type \(value.kindName) has to be encoded")
        }
    }

    /// Reads a value in place.
    @inline(__always)
    init(key: TokenID, _ reader: inout RawReader, validates: Bool) throws(MalformedBytes) {
        let start = reader.offset
        let tag: UInt8 = try reader.read()
        let bytes: UnsafeRawBufferPointer
        switch tag {
        case ValueCodec.falseTag, ValueCodec.trueTag:
            self.init(key, Self.booleanForm, tag == ValueCodec.trueTag ? 1 : 0)
            return
        case ValueCodec.integerTag, ValueCodec.floatTag:
            self.init(key, tag == ValueCodec.integerTag ? Self.integerForm : Self.floatForm, try reader.read())
            return
        case ValueCodec.stringTag: bytes = try ValueCodec.readText(&reader, validates: validates)
        default:
            reader.offset = start
            try ValueCodec.skip(&reader, validates: validates)
            bytes = reader.bytes(since: start)
        }
        guard bytes.count < Self.byteCountLimit else { throw MalformedBytes(offset: start, detail: "a value of 1 GiB") }
        let kind = tag == ValueCodec.stringTag ? Self.textBit : Self.encodedBit
        self.init(key, kind | UInt32(bytes.count), UInt64(UInt(bitPattern: bytes.baseAddress)))
    }

    var isNull: Bool { form == Self.nullForm }

    /// How many bytes the value has elsewhere.
    var byteCount: Int { form < Self.textBit ? 0 : Int(form) & (Self.byteCountLimit - 1) }

    private var bytes: UnsafeRawBufferPointer {
        UnsafeRawBufferPointer(start: UnsafeRawPointer(bitPattern: UInt(word)), count: byteCount)
    }

    /// Starts loading its bytes.
    @inline(__always)
    func prefetch() { if byteCount > 0 { martlet_prefetch(bytes.baseAddress) } }

    /// Whether it is a VECTOR, which earlier releases cannot read.
    var isVector: Bool { form >= Self.encodedBit && bytes.first == ValueCodec.vectorTag }

    @inline(__always)
    var content: Content {
        switch form {
        case Self.nullForm: .null
        case Self.booleanForm: .boolean(word != 0)
        case Self.integerForm: .integer(Int64(bitPattern: word))
        case Self.floatForm: .float(Double(bitPattern: word))
        default: form < Self.encodedBit ? .text(bytes) : .encoded(bytes)
        }
    }

    /// Decodes it. The result does not depend on the bytes.
    @inline(__always)
    var value: Value {
        switch content {
        case .null: .null
        case .boolean(let flag): .boolean(flag)
        case .integer(let number): .integer(number)
        case .float(let number): .float(number)
        case .text(let text): .string(String(decoding: text, as: UTF8.self))
        case .encoded(let bytes): ValueCodec.value(of: bytes)
        }
    }

    /// The same property with a copy of its bytes.
    @inline(__always)
    func copied(to arena: inout Arena) -> PackedProperty {
        guard byteCount > 0 else { return self }
        let target = arena.allocate(byteCount: byteCount)
        UnsafeMutableRawBufferPointer(start: target, count: byteCount).copyMemory(from: bytes)
        return PackedProperty(key, form, UInt64(UInt(bitPattern: target)))
    }

    /// Whether a value would be stored as the same bytes. Tells that only of null, booleans, integers and strings.
    func isSurelySame(as other: Value) -> Bool {
        switch (content, other) {
        case (.null, .null): return true
        case (.boolean(let a), .boolean(let b)): return a == b
        case (.integer(let a), .integer(let b)): return a == b
        case (.text(let a), .string(let b)):
            var text = b.text
            return text.withUTF8 { bytesEqual(a, UnsafeRawBufferPointer($0)) }
        default: return false
        }
    }

    func isSurelySame(as other: PackedProperty) -> Bool {
        guard form == other.form, form != Self.floatForm, form < Self.encodedBit else { return false }
        return form < Self.textBit ? word == other.word : bytesEqual(bytes, other.bytes)
    }
}

extension RandomAccessCollection<PackedProperty> where Index == Int {
    /// The index of the first property whose key is not less. They must be sorted by key.
    @inline(__always)
    func place(of key: TokenID) -> Int {
        var low = startIndex
        var high = endIndex
        // Few are searched fastest one by one.
        while high &- low > 8 {
            let middle = (low &+ high) / 2
            if self[middle].key < key { low = middle &+ 1 } else { high = middle }
        }
        while low < high, self[low].key < key { low &+= 1 }
        return low
    }

    /// The property with a key, likewise.
    @inline(__always)
    func property(_ key: TokenID) -> PackedProperty? {
        let index = place(of: key)
        return index < endIndex && self[index].key == key ? self[index] : nil
    }
}
