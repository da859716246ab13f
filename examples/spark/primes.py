"""Counts primes. Each task counts one slice of the numbers."""
import os
import sys

from pyspark.sql import SparkSession

limit = int(sys.argv[1]) if len(sys.argv) > 1 else 2_000_000
slices = 12


def count(start, end):
    """Returns the sandbox, which identifies the executor, and the number of primes in the slice."""
    sieve = bytearray([1]) * (end - start)
    for factor in range(2, int(end**0.5) + 1):
        first = max(factor * factor, -(-start // factor) * factor)
        sieve[first - start :: factor] = bytes(len(range(first, end, factor)))
    return os.environ["MESOS_SANDBOX"], sum(sieve)


# The job is so short that the first executor would finish it alone, so it waits until spark.cores.max is reached.
settings = {
    "spark.log.level": "WARN",
    "spark.scheduler.minRegisteredResourcesRatio": "1",
    "spark.scheduler.maxRegisteredResourcesWaitingTime": "6min",
}
spark = SparkSession.builder.appName("primes").config(map=settings).getOrCreate()
edges = [2 + (limit - 2) * i // slices for i in range(slices + 1)]
counts = spark.sparkContext.parallelize(list(zip(edges, edges[1:])), slices).map(lambda edge: count(*edge)).collect()
print(f"{sum(found for _, found in counts)} primes below {limit}, counted by {len({sandbox for sandbox, _ in counts})} executors")
spark.stop()
