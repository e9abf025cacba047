package import FileSystem
internal import GraphModel
internal import Security
internal import Storage

/// What the members' ``AccountWatch`` values send each other. Releases before 0.5.0 drop it.
package enum AccountFrame: Sendable {
    package struct Question: Sendable {
        let sender: MemberID
        let address: String
        let nonce: UInt64
        /// By the sender's clock.
        let askedAt: Instant
        /// Of the sender's users; nil if it has none.
        let position: AccountWatch.Position?
        let fingerprint: UInt64
        let wantsCopy: Bool
    }

    package struct Answer: Sendable {
        /// These two are the question's.
        let nonce: UInt64
        let askedAt: Instant
        let position: AccountWatch.Position
        let fingerprint: UInt64
        let age: Milliseconds
        let accounts: Accounts?
    }

    case question(Question)
    case answer(Answer)

    private static let mark: UInt8 = 10

    package static func isMarked(_ bytes: [UInt8]) -> Bool { bytes.first == mark }

    package func encode() -> [UInt8] {
        var writer = ByteWriter()
        writer.write(Self.mark)
        switch self {
        case .question(let question):
            writer.write(false)
            writer.write(question.sender.rawValue)
            writer.write(string: question.address)
            writer.write(question.nonce)
            writer.write(question.askedAt.nanoseconds)
            writer.write(question.position != nil)
            question.position?.encode(into: &writer)
            writer.write(question.fingerprint)
            writer.write(question.wantsCopy)
        case .answer(let answer):
            writer.write(true)
            writer.write(answer.nonce)
            writer.write(answer.askedAt.nanoseconds)
            answer.position.encode(into: &writer)
            writer.write(answer.fingerprint)
            writer.write(answer.age.rawValue)
            writer.write(answer.accounts != nil)
            answer.accounts?.encodeWithRoles(into: &writer)
        }
        return writer.bytes
    }

    /// Later releases may append fields.
    package init(decoding bytes: [UInt8]) throws(MalformedBytes) {
        var reader = ByteReader(bytes.dropFirst())
        let isAnswer = try reader.readBool()
        if isAnswer {
            self = .answer(
                Answer(
                    nonce: try reader.read(), askedAt: Instant(nanoseconds: try reader.read()),
                    position: try AccountWatch.Position(&reader), fingerprint: try reader.read(),
                    age: Milliseconds(try reader.read()),
                    accounts: try reader.readBool() ? try Accounts(withRoles: &reader) : nil))
        } else {
            self = .question(
                Question(
                    sender: MemberID(try reader.read()), address: try reader.readString(), nonce: try reader.read(),
                    askedAt: Instant(nanoseconds: try reader.read()),
                    position: try reader.readBool() ? try AccountWatch.Position(&reader) : nil,
                    fingerprint: try reader.read(), wantsCopy: try reader.readBool()))
        }
    }
}

extension AccountWatch.Position {
    fileprivate func encode(into writer: inout ByteWriter) {
        writer.write(isInSystem)
        writer.write(epoch.rawValue)
        writer.write(transaction.rawValue)
    }

    fileprivate init(_ reader: inout ByteReader) throws(MalformedBytes) {
        self.init(
            isInSystem: try reader.readBool(), Epoch(try reader.readCounter()), TransactionID(try reader.readCounter()))
    }
}
