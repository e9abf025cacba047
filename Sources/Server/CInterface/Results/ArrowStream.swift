internal import CHeader
internal import Glibc
internal import GraphModel

/// The producer's side of an `ArrowArrayStream`: a record batch for each chunk.
final class ArrowStream {
    private let fields: [ArrowField]
    /// Whether the types are those of the first rows only.
    private let areInferredEarly: Bool
    private let nextChunk: () throws(GraphError) -> Chunk?
    private var rowCount: Int = 0
    /// Code and message, once it has failed.
    private var failure: UnsafeMutablePointer<CChar>?

    /// Throws `.typeError` for a type that is not made.
    init(_ fields: [ArrowField], areInferredEarly: Bool, nextChunk: @escaping () throws(GraphError) -> Chunk?)
        throws(GraphError)
    {
        for field in fields {
            do throws(GraphError) { _ = try ArrowBuilder(field) } catch { throw error.inColumn(field.name) }
        }
        self.fields = fields
        self.areInferredEarly = areInferredEarly
        self.nextChunk = nextChunk
    }

    deinit { free(failure) }

    func export(to stream: UnsafeMutablePointer<ArrowArrayStream>) {
        stream.pointee.private_data = Unmanaged.passRetained(self).toOpaque()
        stream.pointee.get_schema = { stream, schema in
            guard let producer = ArrowStream.producer(of: stream), let schema else { return EINVAL }
            ArrowField("", .structure(producer.fields), isNullable: false).export(to: schema)
            return 0
        }
        stream.pointee.get_next = { stream, array in
            guard let producer = ArrowStream.producer(of: stream), let array else { return EINVAL }
            return producer.exportNext(to: array)
        }
        stream.pointee.get_last_error = { UnsafePointer(ArrowStream.producer(of: $0)?.failure) }
        stream.pointee.release = { stream in
            guard let producer = ArrowStream.producer(of: stream) else { return }
            stream?.pointee.release = nil
            if !ForkGuard.isForked { Unmanaged.passUnretained(producer).release() }
        }
    }

    private static func producer(of stream: UnsafeMutablePointer<ArrowArrayStream>?) -> ArrowStream? {
        guard let stream = stream?.pointee, stream.release != nil, let data = stream.private_data else { return nil }
        return Unmanaged<ArrowStream>.fromOpaque(data).takeUnretainedValue()
    }

    /// Returns 0, or an error number.
    private func exportNext(to array: UnsafeMutablePointer<ArrowArray>) -> Int32 {
        array.pointee = ArrowArray()
        if failure != nil { return EIO }
        do throws(GraphError) {
            guard let chunk = try nextChunk() else { return 0 }
            let columns = try zip(chunk.columns, fields).map { column, field throws(GraphError) in
                try self.array(of: column, as: field)
            }
            ArrowData(length: chunk.rowCount, buffers: [nil], children: columns).export(to: array)
            rowCount += chunk.rowCount
            return 0
        } catch {
            failure = strdup(error.description)
            return EIO
        }
    }

    private func array(of column: ChunkColumn, as field: ArrowField) throws(GraphError) -> ArrowData {
        if let shared = column.array(of: field.type), field.isNullable || shared.nullCount == 0 { return shared }
        let builder = try ArrowBuilder(field)
        for row in 0..<column.count {
            do throws(GraphError) { try builder.append(column.datum(row)) } catch {
                let remedy = areInferredEarly ? ". The first rows of a stream decide its types: give a schema" : ""
                throw GraphError(error.code, error.message + remedy).inColumn(field.name, row: rowCount + row)
            }
        }
        return builder.finish()
    }
}
