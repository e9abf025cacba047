"""What the program says of itself: its help and its settings."""

import json
import subprocess


def output(program, *words):
    done = subprocess.run([program, *words], check=True, stdout=subprocess.PIPE, universal_newlines=True)
    return done.stdout


def commands(program):
    """The help of the program and all its subcommands, as Swift's argument parser gives it."""
    return json.loads(output(program, "--experimental-dump-help"))["command"]
