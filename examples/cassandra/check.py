"""The health check. It passes if this node responds to a query and has joined the ring with all of its data."""
import json
import re
import socket
import struct
import sys
from pathlib import Path

CQL_PORT = 9042
# This file is on the persistent volume. It exists if the node belongs to a cluster.
MEMBER = Path("data/member")
# start.py writes these files: the node's IP address, and what the node is waiting for.
ADDRESS = Path("address")
WAITING = Path("waiting")


def select(address, query):
    """Returns the rows of SELECT JSON `query`. It uses version 4 of the CQL protocol, so that agents need no driver."""
    with socket.create_connection((address, CQL_PORT), timeout=10) as connection:
        responses = connection.makefile("rb")

        def request(opcode, body):
            connection.sendall(struct.pack(">BBHBI", 4, 0, 0, opcode, len(body)) + body)
            header = responses.read(9)
            if len(header) < 9:
                raise OSError("the node closed the connection")
            response = responses.read(int.from_bytes(header[5:], "big"))
            if header[4] == 0:
                raise OSError(response[6:].decode(errors="replace"))
            return response

        startup, execute, consistency_one = 1, 7, b"\0\1\0"
        request(startup, b"\0\1\0\x0bCQL_VERSION\0\x053.0.0")
        text = f"SELECT JSON {query}".encode()
        result = request(execute, struct.pack(">I", len(text)) + text + consistency_one)
        return [json.loads(row) for row in re.findall(rb'\{".*?\}', result)]


if __name__ == "__main__":
    if WAITING.exists():
        sys.exit(WAITING.read_text())
    try:
        [local] = select(ADDRESS.read_text(), "bootstrapped FROM system.local")
    except OSError as error:
        sys.exit(f"Cassandra does not accept queries: {error}")
    if local["bootstrapped"] != "COMPLETED":
        sys.exit(f"The node has not joined the ring: its bootstrap state is {local['bootstrapped']}")
    MEMBER.touch()
