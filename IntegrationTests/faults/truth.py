"""Compares what members say with what happens: once nothing has been committed for 5 s, none may say that it takes
writes, and each must name a cause."""

SILENCE = 5.0
# A member may be right just before the first commit that ends a silence.
GRACE = 1.0
# A member cannot know that writes hang before it has had one for so long.
NOTICE = 3.5


def silences(looks, until):
    """(from, to) for each time without a commit, as far as any member has shown one."""
    highest, since = -1, None
    for look in sorted(looks, key=lambda look: look.received):
        if look.applied[0] > highest:
            if since is not None:
                yield since, min(look.sent, until)
            highest, since = look.applied[0], look.received
    if since is not None:
        yield since, until


def violations(watch, failures, until):
    """`failures`: (member, start) of each write that did not succeed; `until`: when the clients stopped."""
    looks = [look for own in watch.looks.values() for look in list(own)]
    found = set()
    for start, end in silences(looks, until):
        if end - start < SILENCE + GRACE:
            continue
        for look in looks:
            if not start + SILENCE <= look.sent <= look.received <= end - GRACE:
                continue
            if not look.is_writable and not look.names_cause:
                found.add(f"member {look.member} takes no writes, and names no cause")
            was_tried = any(member == look.member and start < at < look.sent - NOTICE for member, at in failures)
            if look.is_writable and was_tried:
                found.add(f"member {look.member} says that it takes writes, and none has committed for {SILENCE} s")
    return sorted(found)
