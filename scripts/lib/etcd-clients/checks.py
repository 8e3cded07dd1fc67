"""What the scenarios in Python share."""
import sys
import time
from urllib.parse import urlsplit


def nodes():
    """The host and port of each URL in the program's argument."""
    return [(url.hostname, url.port) for url in map(urlsplit, sys.argv[1].split(","))]


def same(actual, expected):
    if actual != expected:
        raise AssertionError(f"expected {expected!r}, but got {actual!r}")


def until(what, condition):
    """Returns the first true result. The limit only ends a check that hangs."""
    deadline = time.monotonic() + 180
    while not (result := condition()):
        if time.monotonic() > deadline:
            raise AssertionError(f"this is still false after 180 s: {what}")
        time.sleep(0.1)
    return result
