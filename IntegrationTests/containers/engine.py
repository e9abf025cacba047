"""What a container engine does: the Dockerfile's steps in a bare Debian tree, and namespaces for each container."""

import json
import lzma
import os
import shlex
import shutil
import signal
import subprocess
from pathlib import Path

from harness import PROGRAM, ROOT, until
from processes.image import steps_of

DOCKERFILE = f"{ROOT}/docker/Dockerfile"
IMAGE = Path(ROOT, ".build", "image")
PASSWORD = "correct horse"
SECRETS = {"auth": f"neo4j/{PASSWORD}", "cluster": os.urandom(32).hex()}
# The program of the last image that had no defaults of its own.
EARLIER_PROGRAM = Path(ROOT, "../shared/released/761cf1cc/martlet.xz")
PATH = "/usr/local/bin:/usr/sbin:/usr/bin"


def build():
    subprocess.run([f"{ROOT}/IntegrationTests/run", "package", "system"], check=True)
    shutil.rmtree(IMAGE, ignore_errors=True)
    shutil.unpack_archive(f"{ROOT}/.build/debian-12.tar", IMAGE)
    for instruction, rest in steps_of(DOCKERFILE, "martlet"):
        if instruction == "RUN":
            subprocess.run(chroot({}, "sh", "-ec", rest), check=True, stdout=subprocess.DEVNULL, env={"PATH": PATH})
        elif instruction == "COPY" and rest.startswith("--from=build /out/copyright "):
            subprocess.run([f"{ROOT}/tools/generate/licences", "--to", f"{IMAGE}{rest.split()[-1]}"], check=True)
        elif instruction == "COPY":
            *sources, target = rest.split()
            for source in [PROGRAM] if sources[0] == "--from=build" else sources:
                shutil.copy(Path(ROOT, source), f"{IMAGE}{target}")
    (IMAGE / "run/secrets").mkdir()
    if EARLIER_PROGRAM.exists():
        (IMAGE / "usr/local/bin/earlier").write_bytes(lzma.decompress(EARLIER_PROGRAM.read_bytes()))
        (IMAGE / "usr/local/bin/earlier").chmod(0o755)


def chroot(mounts, *words):
    """A target that ends in `:ro` is read-only."""
    script = [
        f"mount --rbind /dev {IMAGE}/dev",
        f"mount -t tmpfs none {IMAGE}/dev/shm",
        f"mount -t proc none {IMAGE}/proc",
    ]
    for target, source in sorted(mounts.items()):
        place = shlex.quote(f"{IMAGE}{target.removesuffix(':ro')}")
        script += [f"mkdir -p {place}", f"mount --bind {'-o ro' * target.endswith(':ro')} '{source}' {place}"]
    script.append('exec chroot "$0" "$@"')
    return ["unshare", "--mount", "--pid", "--kill-child", "sh", "-ec", "; ".join(script), IMAGE, *words]


class Container:
    """`service` has keys of Compose, and also `mounts`, `target`, and `launcher` for what comes before the entry point."""

    def __init__(self, net, number, directory, service):
        steps = steps_of(DOCKERFILE, service.get("target", "martlet"))
        self.image, self.address, self.log = dict(steps), net.address(number), directory / "log"
        self.mounts = {target: directory / target[1:] for target in ("/data", "/logs", "/import", "/run/secrets")}
        self.mounts |= service.get("mounts", {})
        for path in self.mounts.values():
            path.mkdir(parents=True, exist_ok=True)
        for name in service.get("secrets", []):
            (self.mounts["/run/secrets"] / name).write_text(SECRETS[name])
        self.variables = dict(rest.split("=", 1) for name, rest in steps if name == "ENV")
        self.variables |= {"PATH": PATH} | service.get("environment", {})
        command = json.loads(self.image["ENTRYPOINT"]) + service.get("command", json.loads(self.image["CMD"]))
        if user := service.get("user"):
            command = ["setpriv", f"--reuid={user}", f"--regid={user}", "--clear-groups", *command]
        words = chroot(self.mounts, "env", "-C", self.image["WORKDIR"], *service.get("launcher", []), *command)
        with open(self.log, "w") as log:
            self.process = subprocess.Popen(net.words(number) + words, env=self.variables, stdout=log, stderr=log)

    @property
    def first_process(self):
        return int(Path(f"/proc/{self.process.pid}/task/{self.process.pid}/children").read_text())

    def run(self, *words):
        """As `docker exec`."""
        entering = ["nsenter", "-t", str(self.first_process), "--net", "--mount", "--pid", "--root", "--wd"]
        return subprocess.check_output([*entering, *words], env=self.variables, text=True, stderr=subprocess.STDOUT)

    def until_started(self):
        """By the line that Testcontainers waits for."""
        has_started = lambda: "Bolt enabled on 0.0.0.0:7687.\n" in self.log.read_text()
        until("it has started", lambda: has_started() or self.process.poll() is not None)
        assert self.process.poll() is None, self.log.read_text()
        self.run(*json.loads(self.image["HEALTHCHECK"].partition("CMD ")[2]))
        return self

    def signal(self, number):
        os.kill(self.first_process, number)

    def stop(self, seconds=60):
        self.signal(signal.SIGTERM)
        assert self.process.wait(seconds) == 0, self.log.read_text()

    def ended(self, code):
        assert self.process.wait(60) == code, self.log.read_text()
        return self.log.read_text()

    def ask(self, statement):
        return self.run("cypher-shell", "--format", "plain", statement).split()[1:]
