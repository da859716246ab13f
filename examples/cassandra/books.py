#!/usr/bin/python3
"""Writes books to Cassandra through one node and reads them through another: books.py HOST:PORT HOST:PORT"""
import sys
from cassandra.cluster import Cluster


def connect(place):
    host, port = place.split(":")
    # The timeouts are long because the machine may be busy.
    session = Cluster([host], port=int(port), connect_timeout=60).connect()
    session.default_timeout = 60
    return session


one, other = (connect(place) for place in sys.argv[1:])
one.execute("CREATE KEYSPACE IF NOT EXISTS shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 2}")
one.execute("CREATE TABLE IF NOT EXISTS shop.books (title text PRIMARY KEY, year int)")
for title, year in {"Emma": 1815, "Moby-Dick": 1851, "The War of the Worlds": 1898}.items():
    one.execute("INSERT INTO shop.books (title, year) VALUES (%s, %s)", (title, year))
for book in other.execute("SELECT title, year FROM shop.books"):
    print(book.year, book.title)
