internal import Coordination
internal import GraphModel

/// The watch, which reports changes at once. Without it members would only learn of them when they ask the next time.
extension EtcdRegister {
    /// Notes that a read or write has shown the key as of a revision of etcd. A new watch may begin there. A running
    /// watch should soon report the same.
    mutating func noticeForWatch(revision: Int64, isNews: Bool, _ now: Instant) {
        guard watch != nil else {
            watchFrom = revision &+ 1
            return
        }
        if isNews, watchIsBehindSince == nil { watchIsBehindSince = now }
    }

    /// Whether a watch should begin as soon as its pause is over. None begins while questions fail, because the
    /// endpoint may be faulty.
    var wantsWatch: Bool {
        watch == nil && watchFrom != nil && failureCount == 0 && (options.login == nil || token != nil || takesNoLogins)
    }

    mutating func beginWatch(_ now: Instant, _ actions: inout [Action]) {
        if let since = watchIsBehindSince, now >= since + options.watchPatience { endWatch(now, &actions) }
        guard wantsWatch, let watchFrom else { return }
        if let watchMayBeginAt, now < watchMayBeginAt { return }
        watchMayBeginAt = nil
        nextID += 1
        watch = Watch(id: nextID, deadline: now + timeout)
        let request = Request(
            id: nextID, endpoint: endpoints[endpointIndex], path: "/v3/watch", token: token,
            body: EtcdQuestion.watch(key, from: watchFrom))
        actions.append(.send(request, over: .watch))
    }

    mutating func endWatch(_ now: Instant, _ actions: inout [Action]) {
        guard watch != nil else { return }
        watch = nil
        watchIsBehindSince = nil
        // The next read shows where the next watch begins. By then etcd may have dropped the revisions from here on.
        watchFrom = nil
        watchMayBeginAt = now + options.watchPause
        actions.append(.cut(.watch))
    }

    /// Handles bytes of a watch. Each line is a message.
    mutating func watched(_ status: Int, _ part: [UInt8], _ now: Instant, _ actions: inout [Action]) {
        guard status == 200 else { return endWatch(now, &actions) }
        for byte in part {
            guard byte == UInt8(ascii: "\n") else {
                watch?.line.append(byte)
                continue
            }
            guard let line = watch?.line else { return }
            watch?.line = []
            if !line.isEmpty { message(line, now, &actions) }
        }
        if watch?.line.count ?? 0 > Self.watchLineByteCountMaximum { endWatch(now, &actions) }
    }

    private mutating func message(_ line: [UInt8], _ now: Instant, _ actions: inout [Action]) {
        guard let change = try? EtcdAnswer.change(line), change.end == nil else { return endWatch(now, &actions) }
        watch?.deadline = nil
        watchIsBehindSince = nil
        // If the key was deleted, the next read will find out.
        guard let value = change.value, let register = try? RegisterBytes.decode(value),
            register.revision > known[.default]?.register.revision ?? 0
        else { return }
        known[.default] = (value, register)
        for client in clients { actions.append(.reply(RegisterReply(id: 0, outcome: .changed(register)), to: client)) }
    }
}
