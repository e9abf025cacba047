/// Numbers as seven bits a byte, the lowest first. The top bit says that another byte follows.
extension Buffer<UInt8> {
    @inline(__always)
    func append(leb128 number: UInt32) {
        var rest = number
        while rest >= 0x80 {
            append(UInt8(rest & 0x7F) | 0x80)
            rest >>= 7
        }
        append(UInt8(rest))
    }

    @inline(__always)
    func forEachByte(ofLEB128At offset: inout Int, _ body: (UInt8) -> Void) {
        repeat {
            body(self[offset])
            offset += 1
        } while self[offset - 1] >= 0x80
    }

    @inline(__always)
    func readLEB128(at offset: inout Int) -> UInt32 {
        var number: UInt32 = 0
        var shift = 0
        forEachByte(ofLEB128At: &offset) { byte in
            number |= UInt32(byte & 0x7F) &<< shift
            shift += 7
        }
        return number
    }
}
