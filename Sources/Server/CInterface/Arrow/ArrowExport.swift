internal import CHeader

// Fills the structures of Arrow's C data interface. Each one owns its memory by an object in `private_data`. A consumer
// may move a child out and release it later, so each child has an owner of its own.

extension ArrowField {
    func export(to schema: UnsafeMutablePointer<ArrowSchema>) {
        let fields = type.children
        let owner = ExportOwner<ArrowSchema>(childCount: fields.count, ArrowSchema())
        for (index, field) in fields.enumerated() { field.export(to: owner.children + index) }
        var exported = ArrowSchema()
        exported.format = owner.keep(text: type.format)
        exported.name = owner.keep(text: name)
        exported.metadata = meaning.map { owner.keep(metadata: Meaning.key, $0.name) }
        exported.flags = isNullable ? Int64(ARROW_FLAG_NULLABLE) : 0
        exported.n_children = Int64(fields.count)
        exported.children = owner.childPointers
        exported.private_data = Unmanaged.passRetained(owner).toOpaque()
        exported.release = { schema in
            guard let schema, let data = schema.pointee.private_data else { return }
            let owner = Unmanaged<ExportOwner<ArrowSchema>>.fromOpaque(data).takeRetainedValue()
            owner.forEachChild { $0.pointee.release?($0) }
            schema.pointee.release = nil
        }
        schema.pointee = exported
    }
}

extension ArrowData {
    func export(to array: UnsafeMutablePointer<ArrowArray>) {
        let owner = ExportOwner<ArrowArray>(childCount: children.count, ArrowArray())
        for (index, child) in children.enumerated() { child.export(to: owner.children + index) }
        var exported = ArrowArray()
        exported.length = Int64(length)
        exported.null_count = Int64(nullCount)
        exported.n_buffers = Int64(buffers.count)
        exported.buffers = owner.keep(buffers)
        exported.n_children = Int64(children.count)
        exported.children = owner.childPointers
        exported.private_data = Unmanaged.passRetained(owner).toOpaque()
        exported.release = { array in
            guard let array, let data = array.pointee.private_data else { return }
            let owner = Unmanaged<ExportOwner<ArrowArray>>.fromOpaque(data).takeRetainedValue()
            owner.forEachChild { $0.pointee.release?($0) }
            array.pointee.release = nil
        }
        array.pointee = exported
    }
}

private final class ExportOwner<Child> {
    let children: UnsafeMutablePointer<Child>
    let childPointers: UnsafeMutablePointer<UnsafeMutablePointer<Child>?>
    private let childCount: Int
    private var kept: [ArrowBuffer?] = []

    init(childCount: Int, _ empty: Child) {
        self.childCount = childCount
        children = .allocate(capacity: childCount)
        children.initialize(repeating: empty, count: childCount)
        childPointers = .allocate(capacity: childCount)
        for index in 0..<childCount { childPointers[index] = children + index }
    }

    deinit {
        children.deallocate()
        childPointers.deallocate()
    }

    func forEachChild(_ body: (UnsafeMutablePointer<Child>) -> Void) {
        for index in 0..<childCount { body(children + index) }
    }

    /// The addresses of the buffers.
    func keep(_ buffers: [ArrowBuffer?]) -> UnsafeMutablePointer<UnsafeRawPointer?> {
        let addresses = ArrowBuffer()
        for buffer in buffers { addresses.append(UnsafeRawPointer(buffer?.start)) }
        kept += buffers + [addresses]
        return addresses.start.assumingMemoryBound(to: UnsafeRawPointer?.self)
    }

    func keep(text: String) -> UnsafePointer<CChar> {
        let buffer = ArrowBuffer()
        text.utf8CString.withUnsafeBytes(buffer.append(bytes:))
        return keep(buffer)
    }

    /// The number of entries, and then each key and value behind its length.
    func keep(metadata key: String, _ value: String) -> UnsafePointer<CChar> {
        let buffer = ArrowBuffer()
        buffer.append(Int32(1))
        for text in [key, value] {
            buffer.append(Int32(text.utf8.count))
            Array(text.utf8).withUnsafeBytes(buffer.append(bytes:))
        }
        return keep(buffer)
    }

    private func keep(_ buffer: ArrowBuffer) -> UnsafePointer<CChar> {
        kept.append(buffer)
        return UnsafePointer(buffer.start.assumingMemoryBound(to: CChar.self))
    }
}
