"""Adds up the squares of a million numbers, and reports how many workers took part."""
import os

from pyspark.sql import SparkSession


def add_squares(numbers):
    """Yields the Marathon task, which identifies the worker, and the sum of one partition."""
    yield os.environ["MESOS_TASK_ID"], sum(number * number for number in numbers)


# The job is so short that the first executor would finish it alone, so it waits until --total-executor-cores is reached.
settings = {"spark.scheduler.minRegisteredResourcesRatio": "1", "spark.scheduler.maxRegisteredResourcesWaitingTime": "3min"}
spark = SparkSession.builder.appName("squares").config(map=settings).getOrCreate()
sums = spark.sparkContext.range(1_000_000, numSlices=12).mapPartitions(add_squares).collect()
print(f"Spark {spark.version} computed {sum(part for _, part in sums)} on {len({task for task, _ in sums})} workers")
spark.stop()
