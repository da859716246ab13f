"""The health check of a worker. It passes if the Spark master lists this worker as alive."""
import json
import os
import sys
from urllib.request import ProxyHandler, build_opener

url = f"http://{os.environ['SPARK_MASTER_NAME']}:8080/json/"
try:
    workers = json.load(build_opener(ProxyHandler({})).open(url, timeout=10))["workers"]
except OSError as error:
    sys.exit(f"Cannot reach the Spark master at {url}: {error}")
own = (os.environ["MESOS_CONTAINER_IP"], "ALIVE")
if own not in [(worker["host"], worker["state"]) for worker in workers]:
    sys.exit("This worker is not registered with the Spark master.")
