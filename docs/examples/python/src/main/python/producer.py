"""Writes orders to standard output, for `venation link write DIR --framed --positions`."""

import argparse
import sys
from collections.abc import Iterator

import framed
from order import Order


def orders(count: int) -> Iterator[Order]:
    return (Order(number, f"{number % 9 + 1} × tea\nwith milk") for number in range(count))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("count", type=int)
    for order in orders(parser.parse_args().count):
        framed.write(sys.stdout.buffer, order.number, order.encode())
        sys.stdout.buffer.flush()  # otherwise the order waits for the next ones


if __name__ == "__main__":
    main()
