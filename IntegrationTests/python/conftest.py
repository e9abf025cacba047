"""The Python package. IntegrationTests/run python runs these tests."""

import subprocess
import sys
import textwrap

import martlet
import pytest

QUIET = {"martlet.log.level": "error"}


@pytest.fixture
def embedded():
    with martlet.open(settings=QUIET) as database:
        yield database


@pytest.fixture(params=["embedded", "connected"])
def db(request, embedded):
    """Both kinds must behave alike."""
    if request.param == "embedded":
        yield embedded
    else:
        with martlet.connect(embedded.serve(bolt_port=0, http_port=0).bolt) as database:
            yield database


@pytest.fixture
def program(tmp_path):
    """Starts Python with a script, and kills what is left at the end."""
    processes = []

    def start(script, *arguments):
        command = [sys.executable, "-u", "-c", textwrap.dedent(script), *map(str, arguments)]
        pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
        processes.append(subprocess.Popen(command, cwd=tmp_path, text=True, **pipes))
        return processes[-1]

    yield start
    for process in processes:
        with process:
            process.kill()


@pytest.fixture
def output_of(program):
    """Runs a script that must succeed."""

    def run(script, *arguments):
        process = program(script, *arguments)
        output = process.communicate(timeout=240)[0]
        assert process.returncode == 0, output
        return output

    return run
