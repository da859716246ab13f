#!/usr/bin/python3
"""Writes books to Cassandra, or reads them, through one node: books.py write|read HOST"""
import socket
import sys

from cassandra import ConsistencyLevel
from cassandra.cluster import EXEC_PROFILE_DEFAULT, Cluster, ExecutionProfile
from cassandra.policies import WhiteListRoundRobinPolicy

if len(sys.argv) != 3 or sys.argv[1] not in ("write", "read"):
    sys.exit("Usage: books.py write|read HOST")
is_writing = sys.argv[1] == "write"
address = socket.gethostbyname(sys.argv[2])

# The timeouts are long because the machine may be busy.
profile = ExecutionProfile(
    load_balancing_policy=WhiteListRoundRobinPolicy([address]),
    consistency_level=ConsistencyLevel.ALL if is_writing else ConsistencyLevel.ONE,
    request_timeout=60,
)
profiles = {EXEC_PROFILE_DEFAULT: profile}
with Cluster([address], execution_profiles=profiles, connect_timeout=60, control_connection_timeout=60) as cluster:
    session = cluster.connect()
    if is_writing:
        session.execute("CREATE KEYSPACE IF NOT EXISTS shop WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': 2}")
        session.execute("CREATE TABLE IF NOT EXISTS shop.books (title text PRIMARY KEY, year int)")
        for title, year in {"Emma": 1815, "Moby-Dick": 1851, "The War of the Worlds": 1898}.items():
            session.execute("INSERT INTO shop.books (title, year) VALUES (%s, %s)", (title, year))
    else:
        for year, title in sorted(session.execute("SELECT year, title FROM shop.books")):
            print(year, title)
