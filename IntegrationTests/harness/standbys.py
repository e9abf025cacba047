"""A standby of a server or a cluster, and the distance between them."""

import contextlib
import json
import os
import queue
import socket
import threading
import time
from collections.abc import Mapping
from typing import Any

from .servers import PROGRAM, Instance, Members, until


class Distance:
    """Passes connections on to a port of this machine, each byte after half a round trip. It can be cut."""

    def __init__(self, target: int, round_trip: float = 0) -> None:
        self.target = target
        self.delay = round_trip / 2
        # What the target has sent.
        self.byte_count = 0
        self._is_cut = False
        self._sockets: list[socket.socket] = []
        self._lock = threading.Lock()
        self._listener = socket.create_server(("127.0.0.1", 0))
        self.port: int = self._listener.getsockname()[1]
        threading.Thread(target=self._accept, daemon=True).start()

    def cut(self) -> None:
        with self._lock:
            self._is_cut = True
            ending, self._sockets = self._sockets, []
        for one in ending:
            _end(one)

    def heal(self) -> None:
        self._is_cut = False

    def close(self) -> None:
        self.cut()
        _end(self._listener)
        self._listener.close()

    def _accept(self) -> None:
        with contextlib.suppress(OSError):
            while True:
                self._join(self._listener.accept()[0])

    def _join(self, near: socket.socket) -> None:
        with self._lock:
            try:
                if self._is_cut:
                    raise ConnectionRefusedError
                far = socket.create_connection(("127.0.0.1", self.target))
            except OSError:
                return near.close()
            self._sockets += [near, far]
        for source, sink in [(near, far), (far, near)]:
            source.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            under_way: queue.SimpleQueue[tuple[float, bytes]] = queue.SimpleQueue()
            threading.Thread(target=self._read, args=(source, under_way, source is far), daemon=True).start()
            threading.Thread(target=self._write, args=(sink, under_way), daemon=True).start()

    def _read(self, source: socket.socket, under_way: "queue.SimpleQueue[tuple[float, bytes]]", counts: bool) -> None:
        with contextlib.suppress(OSError):
            while data := source.recv(1 << 20):
                self.byte_count += len(data) if counts else 0
                under_way.put((time.monotonic() + self.delay, data))
        under_way.put((0, b""))

    @staticmethod
    def _write(sink: socket.socket, under_way: "queue.SimpleQueue[tuple[float, bytes]]") -> None:
        with contextlib.suppress(OSError):
            for due, data in iter(under_way.get, (0, b"")):
                time.sleep(max(0, due - time.monotonic()))
                sink.sendall(data)
        _end(sink)


def _end(one: socket.socket) -> None:
    with contextlib.suppress(OSError):
        one.shutdown(socket.SHUT_RDWR)


def _link_to(
    primary: Instance | list[Instance], round_trip: float
) -> tuple[list[Distance], dict[str, object], str | None]:
    """A distance for each member of the primary, the settings of a standby that uses them, and the password."""
    members = primary if isinstance(primary, list) else [primary]
    distances = [Distance(member.backup, round_trip) for member in members]
    settings: dict[str, object] = {"ha.standby_of": ",".join(f"127.0.0.1:{one.port}" for one in distances)}
    settings["ha.standby_name"] = "far"
    if members[0].password:
        settings["dbms.security.auth_enabled"] = "true"
        secret = primary.secret if isinstance(primary, Members) else members[0].store + ".secret"
        settings["ha.standby_secret_file"] = secret
    else:
        settings["ha.standby_plain_text"] = "true"
    return distances, settings, members[0].password


def _status(server: Instance) -> dict[str, Any]:
    """Its `/hastatus`; empty while it does not say."""
    with contextlib.closing(server.connect()) as connection:
        code, text = connection.ask("/hastatus")
    return json.loads(text) if code == 200 else {}


def followed(server: Instance) -> dict[str, dict[str, Any]]:
    """What a standby, or a member of one, says of each database."""
    return {one["name"]: one for one in (_status(server).get("standby") or {}).get("databases", [])}


def until_following(server: Instance, *names: str) -> None:
    def follows() -> bool:
        known = followed(server)
        return all(known.get(name, {}).get("state") == "following" for name in names)

    until(f"the standby follows {names}", follows)


class Standby(Instance):
    """Follows a primary through one `Distance` for each member. Its clients log in if those of the primary do."""

    def __init__(
        self,
        primary: Instance | list[Instance],
        directory: str,
        settings: Mapping[str, object] | None = None,
        round_trip: float = 0,
        program: str = PROGRAM,
    ) -> None:
        self.distances, own, password = _link_to(primary, round_trip)
        super().__init__(program, directory, own | dict(settings or {}))
        self.password = password

    def status(self) -> dict[str, Any]:
        return _status(self)

    def databases(self) -> dict[str, dict[str, Any]]:
        return followed(self)

    def until_following(self, *names: str) -> None:
        until_following(self, *names)

    def cut(self) -> None:
        for distance in self.distances:
            distance.cut()

    def heal(self) -> None:
        for distance in self.distances:
            distance.heal()

    def __exit__(self, *_: object) -> None:
        self.end()
        for distance in self.distances:
            distance.close()


class StandbyMembers(Members):
    """A standby of three members. With logins they have a secret of their own."""

    def __init__(
        self,
        primary: Instance | list[Instance],
        directory: str,
        settings: Mapping[str, object] | None = None,
        round_trip: float = 0,
        program: str = PROGRAM,
        first_id: int = 1,
    ) -> None:
        os.makedirs(directory, exist_ok=True)
        self.distances, own, self.password = _link_to(primary, round_trip)
        if self.password:
            own["martlet.security.secret_file"] = self.secret = f"{directory}/cluster.secret"
            with open(self.secret, "w") as file:
                file.write(os.urandom(24).hex())
        super().__init__(program, directory, own | dict(settings or {}))
        for number, member in enumerate(self, first_id):
            member.configure({"ha.server_id": number})

    def add(self) -> Instance:
        member: Instance = super().add()
        member.password = self.password
        return member

    @property
    def byte_count(self) -> int:
        """What has crossed the distance from the primary."""
        return sum(distance.byte_count for distance in self.distances)

    def cut(self) -> None:
        for distance in self.distances:
            distance.cut()

    def heal(self) -> None:
        for distance in self.distances:
            distance.heal()

    def leader(self) -> Instance:
        def leads(member: Instance) -> bool:
            standby = _status(member).get("standby")
            return bool(standby and standby["leader"] == member.settings["ha.server_id"])

        leader: Instance = until("one leads", lambda: [member for member in self if leads(member)])[0]
        return leader

    def whole(self) -> "StandbyMembers":
        for member in self:
            member.ready()
        return self

    def __exit__(self, *_: object) -> None:
        super().__exit__()
        for distance in self.distances:
            distance.close()
