"""Prints the orders from `venation link read DIR --framed`, which it reads from standard input."""

import sys

import framed
from order import Order


def main() -> None:
    for message in framed.read(sys.stdin.buffer):
        print(Order.decode(message), flush=True)


if __name__ == "__main__":
    main()
