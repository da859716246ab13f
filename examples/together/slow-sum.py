"""Adds up 200 numbers slowly, again and again until the file "done" exists, and then once more."""
import os
import time

from pyspark.sql import SparkSession


def slowly(number):
    time.sleep(0.5)
    return number


spark = SparkSession.builder.appName("slow-sum").getOrCreate()
spark.sparkContext.range(1, numSlices=1).count()  # Waits for the first executor.
print("slow-sum has started", flush=True)
numbers = spark.sparkContext.range(200, numSlices=50).map(slowly)
sums = set()
while not os.path.exists("done"):
    sums.add(numbers.sum())
print("the sum is", *{*sums, numbers.sum()})
spark.stop()
