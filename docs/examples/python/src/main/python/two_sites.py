"""Runs the producer and the consumer at the two ends of a link. The arguments are the words that start venation."""

import socket
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from producer import orders

HERE = Path(__file__).parent
TIMEOUT_S = 120
COUNT = 1000


@contextmanager
def running(command: list[str]) -> Iterator[subprocess.Popen[bytes]]:
    with subprocess.Popen(command, stdout=subprocess.PIPE) as process:
        try:
            yield process
        finally:
            process.terminate()


def pipe(first: list[str], second: list[str]) -> str:
    """Returns the output of `first | second`. Raises an error if either fails."""
    with running(first) as process:
        output = subprocess.check_output(second, stdin=process.stdout, text=True, timeout=TIMEOUT_S)
        if process.wait(TIMEOUT_S) != 0:
            raise subprocess.CalledProcessError(process.returncode, first)
    return output


def free_address() -> str:
    with socket.socket(type=socket.SOCK_DGRAM) as probe:
        probe.bind(("127.0.0.1", 0))
        return f"127.0.0.1:{probe.getsockname()[1]}"


def replicate(link: list[str], a: str, b: str) -> list[str]:
    """Returns the lines of the consumer."""
    address = free_address()
    source = [*link, "source", a, "--listen", address, "--page", "0"]
    sink = [*link, "sink", address, b, "--page", "0"]
    write = [*link, "write", a, "--framed", "--positions", "--acknowledge", "replicated=1"]
    read = [*link, "read", b, "--framed", "--consumer", "billing"]
    lines: list[str] = []
    with running(source), running(sink):
        for count in (600, COUNT):  # the second producer starts at 0 again, as after a crash
            print(pipe([sys.executable, str(HERE / "producer.py"), str(count)], write), end="", flush=True)
            lines += pipe(read, [sys.executable, str(HERE / "consumer.py")]).splitlines()
    return lines


def main() -> None:
    venation = sys.argv[1:] or ["venation"]
    with tempfile.TemporaryDirectory() as sites:
        lines = replicate([*venation, "link"], f"{sites}/a", f"{sites}/b")
    if lines != [str(order) for order in orders(COUNT)]:
        sys.exit(f"the {len(lines)} orders at site b differ from the {COUNT} of the producer")
    print(f"site b has {len(lines)} orders, each once and in order")


if __name__ == "__main__":
    main()
