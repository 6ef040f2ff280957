"""The message of this application."""

import struct
from dataclasses import dataclass

NUMBER = struct.Struct(">q")


@dataclass(frozen=True)
class Order:
    number: int
    text: str

    def encode(self) -> bytes:
        return NUMBER.pack(self.number) + self.text.encode()

    @staticmethod
    def decode(message: bytes) -> "Order":
        return Order(NUMBER.unpack_from(message)[0], message[NUMBER.size :].decode())
