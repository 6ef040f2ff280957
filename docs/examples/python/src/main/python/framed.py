"""The format of `venation link write --framed --positions` and `venation link read --framed`."""

import struct
from collections.abc import Iterator
from typing import BinaryIO

LENGTH = struct.Struct(">I")
POSITION = struct.Struct(">q")


def write(stream: BinaryIO, position: int, message: bytes) -> None:
    """Writes one message. Positions must rise."""
    stream.write(LENGTH.pack(len(message)) + POSITION.pack(position) + message)


def read(stream: BinaryIO) -> Iterator[bytes]:
    """Yields the messages of a buffered stream. Raises EOFError if it ends inside one."""
    while header := stream.read(LENGTH.size):
        (length,) = LENGTH.unpack(_whole(header, LENGTH.size))
        yield _whole(stream.read(length), length)


def _whole(data: bytes, length: int) -> bytes:
    if len(data) < length:
        raise EOFError("the input ends inside a message")
    return data
