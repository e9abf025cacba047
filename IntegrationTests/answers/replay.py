"""Plays a recording against a server of its own, so that no recording depends on another."""

import contextlib
import http.client
import shutil
import signal
import tempfile
from pathlib import Path

from bolt_messages import MessagePlayer
from differences import Difference
from harness import PROGRAM, Instance
from http_requests import RequestPlayer
from session import Session
from statements import StatementPlayer

PLAYERS = {"http": RequestPlayer, "bolt": MessagePlayer}
# What the scenarios load.
IMPORTED_FILES = Path(__file__).with_name("import")


@contextlib.contextmanager
def new_server(settings):
    with tempfile.TemporaryDirectory(prefix="martlet-answers.") as directory:
        # Scenarios write there, too.
        imports = shutil.copytree(IMPORTED_FILES, Path(directory, "import"))
        own = {"server.directories.import": imports, "org.neo4j.server.webserver.https.enabled": "false"}
        server = Instance(PROGRAM, directory, own | settings)
        try:
            yield server.start().ready()
        finally:
            server.end(signal.SIGKILL)


def replay(recording, scenarios, settings):
    """The differences of each scenario, by its id. If the server ends, a new one gets the remaining scenarios."""
    differences = {}
    player_class = PLAYERS.get(recording.name, StatementPlayer)
    while remaining := scenarios[len(differences) :]:
        with new_server(settings) as server, Session(server.bolt) as session:
            player = player_class(server, session, recording.header)
            for scenario in remaining:
                try:
                    differences[scenario["id"]] = list(player.differences(scenario))
                    if server.process.poll() is not None:
                        raise ConnectionError(f"the server has ended with {server.process.returncode}")
                except (OSError, http.client.HTTPException) as error:
                    differences[scenario["id"]] = [Difference("ended", repr(error), None, server.log()[-3000:])]
                    break
    return differences
