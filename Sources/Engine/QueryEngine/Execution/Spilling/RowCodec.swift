internal import FileSystem
internal import GraphModel
internal import Storage

/// Rows as bytes. Only the process that wrote them reads them, so the format has no version.
enum RowCodec {
    static func encode(_ row: Int, of batch: Batch, _ slots: [Slot], into writer: inout ByteWriter) {
        for slot in slots {
            if slot.isID {
                writer.write(batch.columns[slot.index].ids[row])
            } else {
                NestedValueCodec.encode(batch.columns[slot.index].values[row], into: &writer)
            }
        }
    }

    /// Replaces the rows of a batch. There must be a slot.
    static func decode(_ bytes: [UInt8], _ slots: [Slot], into batch: Batch) throws(GraphError) {
        batch.clear(slots)
        batch.rowCount = 0
        var reader = ByteReader(bytes)
        do throws(MalformedBytes) {
            while !reader.isAtEnd {
                for slot in slots {
                    if slot.isID {
                        batch.columns[slot.index].ids.append(try reader.read())
                    } else {
                        batch.columns[slot.index].values.append(try NestedValueCodec.decode(&reader))
                    }
                }
                batch.rowCount += 1
            }
        } catch {
            throw GraphError(.general, "a spilled row cannot be read: \(error)")
        }
    }
}
