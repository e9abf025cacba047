public import FileSystem
package import GraphModel

/// A request of a member to a coordinator.
public struct RegisterRequest: Sendable, Equatable {
    public enum Operation: Sendable, Equatable {
        /// Reads the committed value. A majority confirms it after the question was asked.
        case read
        /// Replaces the value if it still has this revision. The new value gets the next one.
        case compareAndSet(expected: UInt64, ClusterRegister)
        /// Takes several steps, so the client repeats it until the answer is ``RegisterReply/Outcome/group(_:)``.
        case change(GroupChange)
        /// Ends the register of a dropped database, whatever its revision.
        case retire
    }
    /// Chosen by the member. The answer has the same id.
    public let id: UInt64
    public let operation: Operation
    /// Whose register is meant. The frame carries that.
    package var database: DatabaseID = .default

    public init(id: UInt64, operation: Operation) {
        self.id = id
        self.operation = operation
    }

    public func encode(into writer: inout ByteWriter) {
        writer.write(id)
        switch operation {
        case .read: writer.write(UInt8(1))
        case .retire: writer.write(UInt8(5))
        case .change(.add(let address)), .change(.remove(let address)):
            writer.write(UInt8(operation == .change(.add(address)) ? 3 : 4))
            writer.write(string: address)
        case .compareAndSet(let expected, let register):
            writer.write(UInt8(2))
            writer.write(expected)
            register.encode(into: &writer)
        }
    }

    public init(_ reader: inout ByteReader) throws(MalformedBytes) {
        id = try reader.read()
        let tag: UInt8 = try reader.read()
        switch tag {
        case 1: operation = .read
        case 2: operation = .compareAndSet(expected: try reader.read(), try ClusterRegister(&reader))
        case 3: operation = .change(.add(try reader.readString()))
        case 4: operation = .change(.remove(try reader.readString()))
        case 5: operation = .retire
        default: throw MalformedBytes(offset: reader.offset - 1, detail: "\(tag) is no register operation")
        }
    }
}

/// The answer of a coordinator.
public struct RegisterReply: Sendable, Equatable {
    public enum Outcome: Sendable, Equatable {
        /// The answer to a read.
        case value(ClusterRegister)
        /// The compare-and-set has taken effect. This is the new value.
        case written(ClusterRegister)
        /// The value had another revision. This is the value now.
        case conflict(ClusterRegister)
        /// The member should ask this coordinator instead; nil while there is no leader.
        case redirect(String?)
        /// Not an answer: the value has changed. The coordinators tell this to every member.
        case changed(ClusterRegister)
        /// The coordinators are these. Once they have changed, it also comes with each value, without an id.
        case group([String])
        /// Why a change of the coordinators is not complete.
        case notYet(String)
    }
    public let id: UInt64
    public let outcome: Outcome
    /// Whose register is meant. The frame carries that.
    package private(set) var database: DatabaseID = .default

    public init(id: UInt64, outcome: Outcome) {
        self.id = id
        self.outcome = outcome
    }

    package init(id: UInt64, outcome: Outcome, about database: DatabaseID) {
        self.init(id: id, outcome: outcome)
        self.database = database
    }

    public func encode(into writer: inout ByteWriter) {
        writer.write(id)
        func register(_ tag: UInt8, _ register: ClusterRegister) {
            writer.write(tag)
            register.encode(into: &writer)
        }
        switch outcome {
        case .value(let value): register(1, value)
        case .written(let value): register(2, value)
        case .conflict(let value): register(3, value)
        case .redirect(let address):
            writer.write(UInt8(4))
            writer.write(string: address ?? "")
        case .changed(let value): register(5, value)
        case .group(let addresses):
            writer.write(UInt8(6))
            writer.write(addresses: addresses)
        case .notYet(let reason):
            writer.write(UInt8(7))
            writer.write(string: reason)
        }
    }

    public init(_ reader: inout ByteReader) throws(MalformedBytes) {
        id = try reader.read()
        let tag: UInt8 = try reader.read()
        switch tag {
        case 1: outcome = .value(try ClusterRegister(&reader))
        case 2: outcome = .written(try ClusterRegister(&reader))
        case 3: outcome = .conflict(try ClusterRegister(&reader))
        case 4:
            let address = try reader.readString()
            outcome = .redirect(address.isEmpty ? nil : address)
        case 5: outcome = .changed(try ClusterRegister(&reader))
        case 6: outcome = .group(try reader.readAddresses())
        case 7: outcome = .notYet(try reader.readString())
        default: throw MalformedBytes(offset: reader.offset - 1, detail: "\(tag) is no register response")
        }
    }
}

extension RegisterReply {
    /// Whether the register has ended, by this request or an earlier one.
    package var saysRetired: Bool {
        switch outcome {
        case .written(let register), .conflict(let register): register.isRetired
        default: false
        }
    }
}
