"""Counts the words of files in HDFS, and stores the counts in HDFS, Cassandra and Elasticsearch: etl.py INPUT OUTPUT"""
import json
import sys
import time
from operator import add
from urllib.request import Request, urlopen

from pyspark.sql import SparkSession

# From --py-files cassandra/check.py.
from check import ALL, execute, select

CASSANDRA = "cassandra.mesolite.internal"
ELASTICSEARCH = "http://elasticsearch.mesolite.internal:9200"


def change_schema(statement):
    node = f"0.{CASSANDRA}"
    execute(node, statement, seconds=60)
    for _ in range(120):
        [own] = select(node, "schema_version FROM system.local")
        if all(peer == own for peer in select(node, "schema_version FROM system.peers_v2")):
            return
        time.sleep(0.5)


def store(counts):
    """Runs in the executors. Spark may repeat it, so each word has a fixed key."""
    for word, count in counts:
        execute(CASSANDRA, f"INSERT INTO etl.words (word, total) VALUES ('{word}', {count})", ALL, seconds=60)
        document = json.dumps({"total": count}).encode()
        urlopen(Request(f"{ELASTICSEARCH}/words/_doc/{word}", document, {"Content-Type": "application/json"}, method="PUT")).close()


spark = SparkSession.builder.appName("etl").getOrCreate()
change_schema("CREATE KEYSPACE IF NOT EXISTS etl WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': 2}")
change_schema("CREATE TABLE IF NOT EXISTS etl.words (word text PRIMARY KEY, total int)")
words = spark.sparkContext.textFile(sys.argv[1], 4).flatMap(str.split).filter(lambda word: word.isascii() and word.isalpha())
counts = words.map(lambda word: (word, 1)).reduceByKey(add).cache()
counts.foreachPartition(store)
counts.map(lambda pair: "%s %d" % pair).saveAsTextFile(sys.argv[2])
print("Cassandra has", *select(CASSANDRA, "word, total FROM etl.words WHERE word = 'be'"))
spark.stop()
