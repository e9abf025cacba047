"""The driver's dates, times and durations as the scenarios write them."""

NANOSECONDS = 10**9


def date_text(value):
    return f"{value.year:04d}-{value.month:02d}-{value.day:02d}"


def time_text(value):
    text = f"{value.hour:02d}:{value.minute:02d}"
    if value.second or value.nanosecond:
        text += f":{int(value.second):02d}{fraction(value.nanosecond)}"
    if value.tzinfo is not None:
        text += offset_text(int(value.utcoffset().total_seconds()))
    return text


def datetime_text(value):
    text = f"{date_text(value)}T{time_text(value)}"
    zone = getattr(value.tzinfo, "zone", None) or getattr(value.tzinfo, "key", None)
    return text if zone in (None, "UTC", "Z") else f"{text}[{zone}]"


def fraction(nanoseconds):
    """With three, six or nine digits."""
    if not nanoseconds:
        return ""
    return "." + f"{nanoseconds:09d}".removesuffix("000").removesuffix("000")


def offset_text(offset):
    if offset == 0:
        return "Z"
    minutes, seconds = divmod(abs(offset), 60)
    text = f"{'-' if offset < 0 else '+'}{minutes // 60:02d}:{minutes % 60:02d}"
    return f"{text}:{seconds:02d}" if seconds else text


def duration_text(value):
    years, months = signed_divmod(value.months, 12)
    hours, nanoseconds = signed_divmod(value.seconds * NANOSECONDS + value.nanoseconds, 3600 * NANOSECONDS)
    minutes, nanoseconds = signed_divmod(nanoseconds, 60 * NANOSECONDS)
    date = with_units(Y=years, M=months, D=value.days)
    time = with_units(H=hours, M=minutes, S=seconds_text(nanoseconds))
    if time:
        return f"P{date}T{time}"
    return f"P{date}" if date else "PT0S"


def signed_divmod(number, divisor):
    """Both parts have the sign of the number."""
    quotient, remainder = divmod(abs(number), divisor)
    return (-quotient, -remainder) if number < 0 else (quotient, remainder)


def seconds_text(nanoseconds):
    if not nanoseconds:
        return ""
    seconds, rest = divmod(abs(nanoseconds), NANOSECONDS)
    digits = f"{seconds}.{rest:09d}".rstrip("0").removesuffix(".")
    return "-" + digits if nanoseconds < 0 else digits


def with_units(**amounts):
    return "".join(f"{amount}{unit}" for unit, amount in amounts.items() if amount)
