"""A real API server with its etcd, on loopback. No controller runs beside it."""

import base64
import contextlib
import json
import os
import shutil
import subprocess
from pathlib import Path

from harness import ROOT, free_ports, until

PACKAGES = ["kubernetes-server=1.34.3", "kubernetes-client=1.34.3", "kubernetes-helm=4.2.0", "etcd"]
PROGRAMS = ["kube-apiserver", "kubectl", "helm", "etcd"]


def find_programs():
    """Whether they are on the PATH. Those that are not come from conda-forge, if micromamba is there."""
    home = Path(ROOT, ".build", "kubernetes")
    os.environ["PATH"] += f":{home}/bin"
    if not all(map(shutil.which, PROGRAMS)) and shutil.which("micromamba"):
        subprocess.run(["micromamba", "create", "-q", "-y", "-p", home, "-c", "conda-forge", *PACKAGES], check=True)
    return all(map(shutil.which, PROGRAMS))


class API:
    def __init__(self, place):
        self.environment = {"PATH": os.environ["PATH"], "HOME": str(place), "KUBECONFIG": f"{place}/kubeconfig"}

    def start(self, *words):
        pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "stderr": subprocess.PIPE}
        return subprocess.Popen(list(map(str, words)), env=self.environment, text=True, **pipes)

    def run(self, *words, text=None):
        process = self.start(*words)
        output, errors = process.communicate(text, timeout=120)
        assert process.returncode == 0, f"{words}: {errors}"
        return output

    def get(self, kind, *name):
        return json.loads(self.run("kubectl", "get", kind, *name, "--ignore-not-found", "-o", "json") or "null")

    def values(self, kind, name):
        data = (self.get(kind.lower(), name) or {}).get("data", {})
        return {key: base64.b64decode(text).decode() if kind == "secret" else text for key, text in data.items()}

    def end_job(self, name, is_complete):
        moment = "2030-01-01T00:00:00Z"
        kinds = ["SuccessCriteriaMet", "Complete"] if is_complete else ["FailureTarget", "Failed"]
        status = {"startTime": moment, "conditions": [{"type": kind, "status": "True"} for kind in kinds]}
        status |= {"succeeded": 1, "completionTime": moment} if is_complete else {"failed": 1}
        self.run(
            "kubectl",
            "patch",
            "job",
            name,
            "--subresource=status",
            "--type=merge",
            "-p",
            json.dumps({"status": status}),
        )


@contextlib.contextmanager
def api_server(place):
    """Its namespace `default` refuses what the profile `restricted` does not allow."""
    place = Path(place, "api")
    place.mkdir()
    api = API(place)
    clients, peers, secure = (f"{port}" for port in free_ports(3))
    api.run("openssl", "genrsa", "-out", place / "key", "2048")
    token = os.urandom(16).hex()
    (place / "tokens").write_text(f"{token},admin,1,system:masters\n")
    etcd, peer = f"http://127.0.0.1:{clients}", f"http://127.0.0.1:{peers}"
    commands = [
        ["etcd", f"--listen-client-urls={etcd}", f"--advertise-client-urls={etcd}", f"--listen-peer-urls={peer}"]
        + [f"--initial-advertise-peer-urls={peer}", f"--initial-cluster=default={peer}"],
        [
            "kube-apiserver",
            f"--etcd-servers={etcd}",
            f"--secure-port={secure}",
            "--cert-dir=.",
            "--token-auth-file=tokens",
        ]
        + ["--bind-address=127.0.0.1", "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none"]
        + ["--service-account-key-file=key", "--service-account-signing-key-file=key", "--service-account-issuer=test"]
        + ["--service-cluster-ip-range=10.96.0.0/16"],
    ]
    cluster = {"server": f"https://127.0.0.1:{secure}", "certificate-authority": f"{place}/apiserver.crt"}
    configuration = {
        "clusters": [{"name": "test", "cluster": cluster}],
        "users": [{"name": "test", "user": {"token": token}}],
        "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}],
        "current-context": "test",
    }
    (place / "kubeconfig").touch(0o600)
    (place / "kubeconfig").write_text(json.dumps(configuration))
    with open(place / "log", "w") as log:
        processes = [subprocess.Popen(words, cwd=place, stdout=log, stderr=log) for words in commands]
    try:
        answers = lambda: api.start("kubectl", "get", "namespace", "default").communicate()[0]
        until("the API server answers", lambda: any(one.poll() is not None for one in processes) or answers())
        assert all(one.poll() is None for one in processes), (place / "log").read_text()[-3000:]
        labels = [f"pod-security.kubernetes.io/{mode}=restricted" for mode in ("warn", "enforce")]
        api.run("kubectl", "label", "namespace", "default", *labels)
        yield api
    finally:
        for process in processes:
            process.kill()
            process.wait()
