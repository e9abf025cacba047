internal import GraphModel
internal import JSON

/// The questions to the JSON gateway of etcd 3.4. There 64-bit numbers are strings, and keys and values are base64.
enum EtcdQuestion {
    /// Reads one key. The read is linearizable, which is etcd's default.
    static func range(_ key: [UInt8]) -> String { "{\"key\":\"\(Base64.encode(key))\"}" }

    /// Sets a key if it has exactly the expected value. If `expected` is nil, the key must not exist. Otherwise the key
    /// is read.
    ///
    /// The whole value is compared, and not a revision of etcd. That is also correct after etcd was restored from a
    /// snapshot. It then gives out some of its revisions a second time.
    static func replace(_ key: [UInt8], expected: [UInt8]?, by value: [UInt8]) -> String {
        let key = "\"key\":\"\(Base64.encode(key))\""
        let condition =
            expected.map { "\"target\":\"VALUE\",\"value\":\"\(Base64.encode($0))\"" }
            ?? "\"target\":\"CREATE\",\"create_revision\":\"0\""
        return "{\"compare\":[{\(key),\"result\":\"EQUAL\",\(condition)}],"
            + "\"success\":[{\"request_put\":{\(key),\"value\":\"\(Base64.encode(value))\"}}],"
            + "\"failure\":[{\"request_range\":{\(key)}}]}"
    }

    /// Asks for every change of a key from a revision of etcd on.
    static func watch(_ key: [UInt8], from revision: Int64) -> String {
        "{\"create_request\":{\"key\":\"\(Base64.encode(key))\",\"start_revision\":\"\(revision)\"}}"
    }

    static func authenticate(_ login: EtcdRegister.Login) -> String {
        "{\"name\":\(quoted(login.user)),\"password\":\(quoted(login.password))}"
    }

    private static func quoted(_ text: String) -> String {
        var quoted = "\""
        for scalar in text.unicodeScalars {
            switch scalar {
            case "\"": quoted += "\\\""
            case "\\": quoted += "\\\\"
            case ..<" ":
                let hex = String(scalar.value, radix: 16)
                quoted += "\\u" + String(repeating: "0", count: 4 - hex.count) + hex
            default: quoted.unicodeScalars.append(scalar)
            }
        }
        return quoted + "\""
    }
}

/// An answer that etcd does not give.
struct UnexpectedAnswer: Error, CustomStringConvertible {
    let description: String
}

/// The answers of etcd, as far as they are needed here.
enum EtcdAnswer {
    /// The value of the key, and etcd's revision at that time. The value is nil when the key does not exist.
    struct Range {
        var value: [UInt8]?
        var revision: Int64
    }
    enum Replaced {
        case done(revision: Int64)
        case otherwise(Range)
    }
    /// One message of a watch.
    struct Change {
        /// The last value in the message; nil when there is none.
        var value: [UInt8]?
        var isDeleted = false
        /// The reason why the watch has ended; nil while it goes on.
        var end: String?
    }
    /// An error with etcd's own message.
    struct Refusal {
        var message: String
        /// The code of gRPC: 16 is "unauthenticated".
        var code: Int64

        /// Whether a new token may help. If a request has no token, etcd only says that the user name is missing.
        var asksForLogin: Bool {
            code == 16 || message.contains("user name is empty") || message.contains("invalid auth token")
        }

        /// Whether a login was refused because authentication is not switched on in etcd.
        var saysLoginsAreOff: Bool { message.contains("authentication is not enabled") }
    }

    static func range(_ body: [UInt8]) throws(UnexpectedAnswer) -> Range {
        let answer = try parse(body)
        return Range(value: try value(in: answer), revision: try revision(of: answer))
    }

    static func replaced(_ body: [UInt8]) throws(UnexpectedAnswer) -> Replaced {
        let answer = try parse(body)
        let revision = try revision(of: answer)
        if case .boolean(true)? = answer["succeeded"] { return .done(revision: revision) }
        guard case .list(let responses)? = answer["responses"], case .map(let first)? = responses.elements.first,
            case .map(let range)? = first["response_range"]
        else { throw UnexpectedAnswer(description: "a transaction that failed without saying what is there") }
        return .otherwise(Range(value: try value(in: range), revision: revision))
    }

    static func token(_ body: [UInt8]) throws(UnexpectedAnswer) -> String {
        guard let token = text(try parse(body)["token"]), !token.isEmpty else {
            throw UnexpectedAnswer(description: "a login without a token")
        }
        return token
    }

    static func change(_ line: [UInt8]) throws(UnexpectedAnswer) -> Change {
        let message = try parse(line)
        if case .map(let error)? = message["error"] {
            return Change(end: text(error["message"]) ?? "an error without a message")
        }
        guard case .map(let result)? = message["result"] else {
            throw UnexpectedAnswer(description: "a message of a watch without a result")
        }
        var change = Change()
        if case .list(let events)? = result["events"] {
            for event in events.elements {
                guard case .map(let event) = event, case .map(let pair)? = event["kv"] else {
                    throw UnexpectedAnswer(description: "an event without a key")
                }
                change.isDeleted = text(event["type"]) == "DELETE"
                change.value = change.isDeleted ? nil : try bytes(pair["value"])
            }
        }
        if case .boolean(true)? = result["canceled"] {
            change.end = text(result["cancel_reason"]) ?? "etcd ended the watch"
        }
        return change
    }

    /// The error in the body of an answer whose status is not 200.
    static func refusal(status: Int, _ body: [UInt8]) -> Refusal {
        guard case .map(let map)? = try? JSONParser.parse(body) else {
            // Some refusals are plain text.
            let text = String(decoding: body.prefix(200), as: UTF8.self).filter { !$0.isNewline }
            // etcd itself answers like this at an address where it does not speak JSON.
            let hint =
                status == 404
                ? "; is its JSON gateway on (enable-grpc-gateway: true), and is this the address at which it speaks HTTP?"
                : ""
            return Refusal(message: "HTTP status \(status) \(text)\(hint)", code: status == 401 ? 16 : 2)
        }
        return Refusal(
            message: text(map["error"]) ?? text(map["message"]) ?? "HTTP status \(status)",
            code: number(map["code"]) ?? (status == 401 ? 16 : 2))
    }

    // MARK: Parts

    private static func parse(_ body: [UInt8]) throws(UnexpectedAnswer) -> MapValue {
        do throws(JSONError) {
            if case .map(let map) = try JSONParser.parse(body) { return map }
        } catch {
            throw UnexpectedAnswer(description: "no JSON: \(error)")
        }
        throw UnexpectedAnswer(description: "JSON, but no object")
    }

    private static func value(in answer: MapValue) throws(UnexpectedAnswer) -> [UInt8]? {
        guard let pairs = answer["kvs"] else { return nil }
        guard case .list(let list) = pairs else { throw UnexpectedAnswer(description: "keys that are no list") }
        guard let first = list.elements.first else { return nil }
        guard case .map(let pair) = first else { throw UnexpectedAnswer(description: "a key that is no object") }
        return try bytes(pair["value"])
    }

    private static func revision(of answer: MapValue) throws(UnexpectedAnswer) -> Int64 {
        guard case .map(let header)? = answer["header"], let revision = number(header["revision"]) else {
            throw UnexpectedAnswer(description: "a response without a revision")
        }
        return revision
    }

    private static func text(_ value: Value?) -> String? {
        if case .string(let string)? = value { string.text } else { nil }
    }

    private static func number(_ value: Value?) -> Int64? {
        switch value {
        case .string(let string)?: Int64(string.text)
        case .integer(let number)?: number
        default: nil
        }
    }

    /// etcd leaves out a value that is empty.
    private static func bytes(_ value: Value?) throws(UnexpectedAnswer) -> [UInt8] {
        guard let value else { return [] }
        guard let text = text(value), let bytes = Base64.decode(text) else {
            throw UnexpectedAnswer(description: "a value that is not base64")
        }
        return bytes
    }
}
