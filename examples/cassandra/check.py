"""The health check. It passes if this node responds to a query and has joined the ring with all of its data."""
import json
import os
import re
import socket
import struct
import sys
from pathlib import Path

CQL_PORT = 9042
# Consistency levels.
ONE, ALL = 1, 5
# This file is on the persistent volume. It exists if the node belongs to a cluster.
MEMBER = Path("data/member")
ADDRESS = os.environ["MESOS_CONTAINER_IP"]
# start.py writes what the node is waiting for to this file.
WAITING = Path("waiting")


def select(address, query):
    """Returns the rows of SELECT JSON `query`."""
    return [json.loads(row) for row in re.findall(rb'\{".*?\}', execute(address, f"SELECT JSON {query}"))]


def execute(address, statement, consistency=ONE, seconds=10):
    """Returns the body of the response. It uses version 4 of the CQL protocol, so that agents need no driver."""
    with socket.create_connection((address, CQL_PORT), timeout=seconds) as connection:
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

        startup, query = 1, 7
        request(startup, b"\0\1\0\x0bCQL_VERSION\0\x053.0.0")
        text = statement.encode()
        return request(query, struct.pack(">I", len(text)) + text + struct.pack(">HB", consistency, 0))


if __name__ == "__main__":
    if WAITING.exists():
        sys.exit(WAITING.read_text())
    try:
        [local] = select(ADDRESS, "bootstrapped FROM system.local")
    except OSError as error:
        sys.exit(f"Cassandra does not accept queries: {error}")
    if local["bootstrapped"] != "COMPLETED":
        sys.exit(f"The node has not joined the ring: its bootstrap state is {local['bootstrapped']}")
    MEMBER.touch()
