"""Copies a file with OpenSSL over TCP: tls.py receive|send HOST:PORT CERTIFICATE KEY FILE BYTES."""
import os
import socket
import ssl
import sys

BLOCK_LENGTH = 1 << 18


def receive(address: "tuple[str, int]", certificate: str, key: str, path: str, length: int) -> None:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.minimum_version = ssl.TLSVersion.TLSv1_3
    context.load_cert_chain(certificate, key)
    listener = socket.create_server(address)
    block = memoryview(bytearray(BLOCK_LENGTH))
    print("receiving", file=sys.stderr, flush=True)
    while True:
        with context.wrap_socket(listener.accept()[0], server_side=True) as peer, open(path, "wb", BLOCK_LENGTH) as file:
            left = length
            while left > 0:
                count = peer.recv_into(block)
                if count == 0:
                    sys.exit("the sender has closed the connection")
                file.write(block[:count])
                left -= count
            file.flush()
            os.fsync(file.fileno())
            peer.sendall(b"k")


def send(address: "tuple[str, int]", certificate: str, path: str) -> None:
    context = ssl.create_default_context(cafile=certificate)
    with context.wrap_socket(socket.create_connection(address), server_hostname="b") as peer, open(path, "rb", 0) as file:
        while block := file.read(BLOCK_LENGTH):
            peer.sendall(block)
        if not peer.recv(1):
            sys.exit("the receiver has closed the connection")


def main(role: str, endpoint: str, certificate: str, key: str, path: str, length: str) -> None:
    host, port = endpoint.split(":")
    if role == "receive":
        receive((host, int(port)), certificate, key, path, int(length))
    else:
        send((host, int(port)), certificate, path)


main(*sys.argv[1:])
