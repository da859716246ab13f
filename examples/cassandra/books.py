"""Writes or reads books through one node, in that node's task: mesolite exec -i TASK -- python3 - write|read < books.py"""
import sys
import time

from check import ADDRESS, ALL, execute, select

if sys.argv[1:] not in (["write"], ["read"]):
    sys.exit(__doc__)


def change_schema(statement):
    execute(ADDRESS, statement, seconds=60)
    for _ in range(120):
        [own] = select(ADDRESS, "schema_version FROM system.local")
        if all(peer == own for peer in select(ADDRESS, "schema_version FROM system.peers_v2")):
            return
        time.sleep(0.5)
    sys.exit("The other nodes have not received the schema within a minute.")


if sys.argv[1] == "write":
    change_schema("CREATE KEYSPACE IF NOT EXISTS shop WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': 2}")
    change_schema("CREATE TABLE IF NOT EXISTS shop.books (title text PRIMARY KEY, year int)")
    for title, year in {"Emma": 1815, "Moby-Dick": 1851, "The War of the Worlds": 1898}.items():
        execute(ADDRESS, f"INSERT INTO shop.books (title, year) VALUES ('{title}', {year})", ALL)
else:
    for book in sorted(select(ADDRESS, "year, title FROM shop.books"), key=lambda book: book["year"]):
        print(book["year"], book["title"])
